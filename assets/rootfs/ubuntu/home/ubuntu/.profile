# The settings of the user's login shell.
alias ll='ls -l'
