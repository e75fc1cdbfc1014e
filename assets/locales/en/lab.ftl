# The lab engine and the authoring commands.

lab-list-optional = Beyond the homework
lab-optional = { $title } (beyond the homework)

record-hello = Do the step as a student would, then type `exit`.
record-nothing = the commands changed nothing that a check can detect
record-written = Wrote the draft to { $folder }. Remove what you do not need, replace each … with your text, then run: terrarium lab test { $folder }
record-exists = { $folder } already exists; choose another name

## Errors in lab files

lab-none-here = no lab found; a lab is a subfolder that contains a lab.yaml
lab-name-parent-folder = this folder is a single lab; give its parent folder instead
lab-too-deep = brackets are nested more than { $limit } levels deep
lab-did-you-mean = did you mean `{ $name }`?
lab-yaml-key = end a key with a colon and a space, and indent the continuation lines of a text
lab-yaml-tab = indent with spaces, not tabs
lab-yaml-indent = indent this line like its neighbours
lab-yaml-apostrophe = inside single quotes, write an apostrophe twice
lab-yaml-quotes = put quotes around a text that contains braces, a colon or other special characters
lab-unknown-schema = schema { $schema } is not supported, expected 1
lab-too-many-nodes = a world can have at most { $limit } nodes
lab-too-many-points = a step can have at most { $limit } points
lab-check-extra-key = unexpected `{ $key }`: a check has exactly one kind; combine checks with `all`
lab-check-missing = the check has no kind, expected one of { $names }
lab-action-extra-key = unexpected `{ $extra }` next to `{ $key }`; start a new list item for each action
lab-not-a-command = `{ $line }` is not a command: { $why }
lab-not-a-duration = `{ $text }` is not a duration such as 500ms, 20s or 2m
lab-unknown-placeholder = unknown placeholder `{ $word }`, expected a selector ({ $selectors }) or one of: { $names }
lab-unknown-machine = this lab has no `{ $word }`, expected a process or one of: { $names }
lab-unknown-path = no command in this lab creates `{ $path }`
lab-not-leader = `leader` always means the current leader; use `was:leader` for the previous one
lab-unknown-event = `{ $word }` is not a kind of event, expected `who` and one of { $names }
lab-unknown-event-word = no event has `{ $word }` here
lab-event-two-kinds = an event pattern can have only one key besides `who`
lab-duplicate-step = two steps are called `{ $step }`
lab-no-steps = a lab needs at least one step
lab-no-checks = a step needs at least one check
lab-no-commands = a step needs `do` or `solve`
lab-unknown-question = there is no question `{ $question }` in this step, expected one of: { $names }
lab-answer-not-an-option = the answer `{ $answer }` is not an option of question `{ $question }`
lab-after-queries = `{ $check }` cannot be used in `after`, because it sends a request or runs a command
lab-step-text-missing = step `{ $step }` has no `{ $text }` in any language
lab-question-text-missing = question `{ $question }` has no `ask` in any language
lab-message-missing = add `{ $key }` under `says` in the texts of step `{ $step }`
lab-unknown-hint = step `{ $step }` has no hint number { $number }
lab-fix-and-restart = a mistake can have `fix` or `restart`, but not both
lab-unknown-allow = `{ $word }` is not valid in `allow`, expected one of: { $names }
lab-unknown-step = there is no step `{ $step }`, expected one of: { $names }
lab-do-count = step `{ $step }` has { $texts } texts under `do` for { $commands } commands
lab-unknown-option = question `{ $question }` has no option `{ $option }`
lab-question-not-in-step = step `{ $step }` has no question `{ $question }`
lab-unknown-variant = step `{ $step }` has no variant `{ $variant }`
lab-duplicate-variant = two variants of this step are called `{ $variant }`
lab-empty-alternative = an alternative solution needs at least one command
lab-too-few-values = { $variables } variables share this `distinct` list, but it has only { $values } different values
lab-challenge-offers-command = a challenge must not offer commands; list them under `solve` instead of `do`, and give its mistakes no `fix`
lab-challenge-only-asks = a challenge needs a check besides its questions, because answers can be guessed
lab-challenge-hints = a challenge needs at least two hints, from general to specific
lab-lint-ok = ok, { $steps } steps, { $points } points
lab-lint-points = note: the built-in labs are worth 100 points each
lab-lint-no-language = no texts in { $language }; the other language is shown instead
lab-lint-no-text = { $language } lacks { $path }

## Failures while a step is set up or checked

lab-no-reply = the world did not reply
lab-reply-timeout = no reply within { $seconds } s
lab-keeper-silent = the world did not send its state
lab-cannot-connect = cannot connect to the world: { $why }
lab-cannot-open = cannot open a world: { $why }
lab-cannot-watch = cannot watch { $folder }: { $why }
lab-cannot-run = cannot run `{ $line }`: { $why }
lab-command-failed = `{ $line }` exited with { $status }: { $output }
lab-command-timeout = `{ $line }` took longer than { $seconds } s
lab-reset-failed = `reset` failed: { $output }
lab-wait-timeout = waited { $seconds } s for `{ $check }`. { $saw }
lab-no-common-leader = the nodes did not agree on a leader within { $seconds } s
lab-messages-in-flight = messages are still in flight

## Results of `terrarium lab test`

lab-after-timeout = the `after` condition of `{ $line }` never held: { $why }
lab-done-too-early = the `done` condition of `{ $line }` holds before the command is run
lab-not-done = `{ $line }` ran, but its `done` condition does not hold: { $why }
lab-test-evidence = the checks fail on the recorded evidence: { $why }
lab-test-unresolved = question `{ $question }` was never resolved. Events in this step: { $events }
lab-test-options = question `{ $question }` accepts { $count } of its options instead of one
lab-test-resolved-early = question `{ $question }` is resolved before anything was done
lab-test-false-mistake = the mistake `{ $key }` is reported before anything was done
lab-test-passes-untouched = the step passes although nothing was done
lab-test-passes-mistake = the step passes despite the mistake
lab-test-other-mistake = the mistake `{ $key }` is reported instead
lab-test-unrecognized = the mistake is not recognized; { $why }
lab-test-check-fails = check { $number } ({ $check }) fails: { $why }
lab-test-result = expected: { $expected } observed: { $observed }
lab-person-timeout = the screen did not respond
lab-person-dead-end = the screen offers nothing to do, or the check keeps failing
lab-person-refused = the right answer to `{ $question }` was rejected
lab-person-accepted = the step passed with a wrong answer to `{ $question }`
lab-person-stuck = the screen asks for a restart although every command was run in order
lab-person-not-done = the command was typed as displayed but was not ticked: { $line }

## Help

help-lab-examples =
    Examples:
      terrarium lab list                  list the labs and your progress
      terrarium lab new mine              create a lab from an example
      terrarium lab record mine           create a lab from a shell session
      terrarium lab lint mine             check its files for errors
      terrarium lab test mine             test every step and known mistake
      terrarium lab test --as-person      test through the real screen
      TERRARIUM_LABS=. terrarium          do the labs in this folder
      terrarium lab schema > schema.json  get completion in an editor
