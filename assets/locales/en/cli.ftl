# The commands run, enter, worlds and moment.

open-elsewhere = open in another terminal. Go on there, or end it by `terrarium worlds stop { $world }`.
moment-written = Written. It opens with: terrarium demo --from { $file }
moment-holds =
    It holds what happened, and what was typed.
    Others look at it with: terrarium demo --from { $file }
moment-exists = { $file } is there already: choose another name
moment-inside = what is written here stays in the lab: press Esc m, which writes it into your own folder
moment-damaged = A part of this file cannot be read: it is damaged, or from another version of Terrarium.
inside-already = you are in a world already; `exit` leaves it
run-mend-folder = all that is in it could be changed from inside; make a folder and start there: mkdir -p ~/homework; cd ~/homework
run-sees = Whatever runs inside can read { $folder } with all keys and passwords in it.
run-forgets = What you change in /etc and /var will be forgotten when this world ends: the file system of { $folder } cannot keep it. To keep it, set XDG_STATE_HOME to a folder on another file system, such as ext4.
run-ended = The world has ended, with all that ran in it. This is your own machine again.
run-given-away = Some files here now belong to a user of the world, and you cannot delete them. To have them back: terrarium run -- chown -hR root .
run-hello = You are root in a world of its own. Only this folder is your machine's: { $folder }
run-hello-passing = `lab help`: what you can do here. `exit`: end the world; nothing else is kept.
run-hello-kept = `lab help`: what you can do here. `exit`: end the world; it is kept as { $name }.
enter-hello-apart = You are root in the world { $name }. Nothing here is your machine's: no folder of it can be written.
enter-hello = You are root in the world { $name }. Only this folder is your machine's: { $folder }
enter-ended = The world { $name } has ended.
worlds-runs = runs
worlds-lecture = runs, for a lecture
worlds-kept = { $days ->
    [0] kept, last opened today
    [1] kept, last opened yesterday
   *[other] kept, last opened { $days } days ago
}
worlds-none = No world is kept, and none runs.
cli-about = A distributed system under glass, in your terminal.
cli-commands = Commands (each has --help):
cli-no-command = there is no command ‘{ $word }’; `terrarium --help` shows those there are

help-run-examples =
    Examples:
      terrarium run                                  a shell in a fresh world
      terrarium run --nodes 3 -- redis-cli -h n1 SET x 5
      terrarium run -- sh homework.sh

    Inside, you are root over a private world: mounts, addresses and processes are its own and end with it. Of this machine you see its programs, the folders on PATH and those you name with --see, all read-only; the folder you are in is writable. The exit status is the command's own; 125 means that the world itself could not be made, 126 and 127 are as in env(1).
help-moment-examples =
    Examples:
      terrarium moment                      the world that runs, into terrarium-1.moment
      terrarium moment why.moment           into this file
      terrarium demo --from why.moment      look at it, here or on another machine

    The screen does it with Esc m; where you have gone back in time, the file ends with that moment. It is small, and holds what happened and was typed in that minute.
help-worlds-examples =
    Examples:
      terrarium worlds                     what is kept, and what runs
      terrarium worlds stop mine           end it, whoever opened it; what is kept stays
      terrarium worlds remove lab-volume   this one, with all that is in it
help-enter-examples =
    Examples:
      terrarium enter                       a shell in the running world
      terrarium enter -- lab status
      terrarium enter --world mine -- ps ax
