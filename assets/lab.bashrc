# The start file of a lab's shell: the user's own .bashrc, plus a prompt that the screen can parse.
#
# The screen uses invisible OSC 133 marks to recognise an empty prompt and finished commands:
# A starts the prompt, B starts the input, C carries the command, D carries its status and directory.
exec 9<&-
if [ -n "$STUDENT_HOME" ] && [ -r "$STUDENT_HOME/.bashrc" ]; then . "$STUDENT_HOME/.bashrc"
elif [ -r ~/.bashrc ]; then . ~/.bashrc
fi
complete -C lab lab
[ -z "$NOTICE" ] || printf '%s\n' "$NOTICE"
unset NOTICE STUDENT_HOME HISTCONTROL HISTIGNORE HISTTIMEFORMAT

PROMPT_COMMAND='printf "\e]133;D;%s;%s\a" "$?" "$PWD"; history -a'
# Restarting a step may delete or replace the current directory: re-enter it, or go home if it is
# gone. Stay if it is merely unreachable, as on a dead mount.
trap '[[ . -ef $PWD ]] || cd "$PWD" 2> /dev/null || [[ $(LC_ALL=C stat "$PWD" 2>&1) != *"No such"* ]] || cd' DEBUG
# Do not pass these marks on to nested shells.
export -n PS1
PS0='\e]133;C;$(builtin history 1)\a'
PS1='\[\e]133;A\a\]\u@\h:\w\$ \[\e]133;B\a\]'
