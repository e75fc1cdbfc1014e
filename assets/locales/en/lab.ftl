# The lab engine and the authoring commands.

record-hello = Do the step as a student would; `exit` when it is done.
record-nothing = nothing changed that a check could see
record-written = The draft is in { $folder }. Take out what is too much, and write the texts where there are dots. terrarium lab test { $folder }
help-lab-examples =
    Examples:
      terrarium lab list                  the labs, and how far you are
      terrarium lab new mine              a lab of your own, in a new folder
      terrarium lab record mine           the same, from what you do once in a shell
      terrarium lab lint mine             whether its files are as they should be
      terrarium lab test mine             the machine does it, and every known mistake
      terrarium lab test --as-person      by the screen alone, straying as people do
      TERRARIUM_LABS=. terrarium          do the labs of this folder
      terrarium lab schema > schema.json  for an editor
