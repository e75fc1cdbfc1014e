# The settings of root's interactive shell.
PS1='\u@\h:\w\$ '
alias ll='ls -l'
# Reports the start and the exit code of each command to the terminal (OSC 133).
PS0='\e]133;C;$(history 1)\a'
PROMPT_COMMAND='printf "\e]133;D;%s;%s\a" "$?" "$HOSTNAME:$PWD"'
