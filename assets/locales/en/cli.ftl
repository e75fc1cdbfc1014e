# The commands run, enter, worlds and moment.

# Folders that cannot be shared
folder-refused = cannot share this folder, because { $why }; choose a subfolder or another folder, such as ~/homework
folder-unreadable = it cannot be opened ({ $why })
folder-not-a-folder = it is not a folder
folder-system = it is a system folder
folder-home = it is or contains a home folder
folder-hidden = it is in a hidden folder of your home
folder-on-path = it is on your PATH
folder-has-mounts = it contains a mount point
folder-has-state = Terrarium stores its own data there
folder-open-to-others = you are root and other users can enter it
folder-no-id-mapping = you are root and its file system does not support idmapped mounts

# Opening and joining worlds
world-no-home = no home folder was found; set HOME or XDG_STATE_HOME to an absolute path
world-bad-name = a world name can have up to 64 letters, digits, hyphens and underscores
world-running = this world is already running; join it with `terrarium enter --world { $name }`, or stop it with `terrarium worlds stop { $name }`
world-unknown = there is no such world; `terrarium worlds` lists the saved ones
worlds-stored-locally = the file system of { $state } cannot hold worlds, so worlds are stored on this machine in { $local }. Your progress and essays stay in { $state }.
open-elsewhere = this lab is open in another terminal. Continue in that terminal, or stop the lab with `terrarium worlds stop { $world }`.
inside-already = you are already inside a world; type `exit` to leave it
run-private = the current folder is not shared, because { $why }. Starting in the world's private folder { $private }; to share a folder, use --write DIR.
run-private-override = the current folder is not shared, because { $why }. Starting in the world's private folder { $private }; to share the current folder anyway, use `--write .` (see --help for the risk).
run-exposed = warning: other users can enter { $folder }, so a setuid program that the world leaves in that folder could give those users root access.
run-sees = Any program in the world can read { $folder }, including private keys and passwords stored there.
run-forgets = Changes to /etc and /var will be lost when this world ends, because the file system of { $folder } cannot store them. To keep such changes, set XDG_STATE_HOME to a folder on another file system, such as ext4.
run-no-leader = no leader was elected within 30 s; the machine may be overloaded, so try again
run-ended = The world and all its processes have ended. You are back on the host.
run-given-away = Some files here now belong to a user that exists only in the world, so you cannot delete them. To become their owner again, run: terrarium run -- chown -hR root .
run-hello = You are root in a private world. The only host folder that the world can write to is { $folder }
run-hello-private = You are root in a private world. The world cannot write to any host folder.
run-hello-passing = `lab help` lists the commands that control the world. `exit` ends the world and discards its own files (the files that exist only inside the world).
run-hello-kept = `lab help` lists the commands that control the world. `exit` ends the world and saves it as { $name }.
enter-hello-apart = You are root in the world { $name }. The world cannot write to any host folder.
enter-hello = You are root in the world { $name }. The only host folder that the world can write to is { $folder }
enter-ended = The world { $name } has ended.
enter-none = no world is running
enter-none-advice = open a world with `terrarium run` or `terrarium`
enter-several = several worlds are running
enter-several-advice = choose a world with --world: { $names }
worlds-runs = runs
worlds-lecture = runs (lecture)
worlds-kept = { $days ->
    [0] kept, last opened today
    [1] kept, last opened yesterday
    *[other] kept, last opened { $days } days ago
    }
worlds-none = There are no running or saved worlds.

# Moment files
moment-written = Saved. Open the file with: terrarium demo --from { $file }
moment-holds =
    The file contains the events and the commands that you typed.
    Anyone can open it with: terrarium demo --from { $file }
moment-exists = { $file } already exists; choose another name
moment-inside = a file saved here would stay inside the lab; press Esc m to save the file on the host
moment-damaged = Part of this file cannot be read. It is damaged or was written by another version of Terrarium.

# Help
cli-about = Run, watch and break a distributed system in your terminal.
cli-commands = Commands (each accepts --help):
cli-no-command = there is no command ‘{ $word }’; `terrarium --help` lists the commands
cli-bench-moved = the benchmarks now run with `cargo bench` in a source checkout, for example `cargo bench --bench volume`
help-run-examples =
    Examples:
      terrarium run                                  a shell in a new world
      terrarium run --nodes 3 -- redis-cli -h n1 SET x 5
      terrarium run -- sh homework.sh

    You are root in the world. The world's mounts, addresses and processes are private, and disappear when the world ends. The host's programs, the folders on PATH and the --see folders are read-only. The current folder is writable if it is safe to share. Terrarium exits with the command's status, or with 125 if the world could not be opened. As in env(1), 126 means that the command could not be run, and 127 that it was not found.
help-moment-examples =
    Examples:
      terrarium moment                      save to terrarium-1.moment
      terrarium moment why.moment           save to this file
      terrarium demo --from why.moment      replay it on any machine

    On the screen, press Esc m. The file contains the events and typed commands of the last minute. If you have rewound the screen, the file contains the minute before the point that you are viewing.
help-worlds-examples =
    Examples:
      terrarium worlds                     list running and saved worlds
      terrarium worlds stop mine           stop a world and keep its files
      terrarium worlds remove lab-volume   delete a world and all its files
help-enter-examples =
    Examples:
      terrarium enter                       a shell in the running world
      terrarium enter -- lab status
      terrarium enter --world mine -- ps ax
cli-not-provided = Terrarium does not provide this command
cli-lang = Select the language and remember it
