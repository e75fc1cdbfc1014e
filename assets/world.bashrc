complete -C lab lab

# After a failed command that contains non-ASCII text, point out any full-width character in it.
__terrarium_typing_hint() {
    local status=$? entry
    if [ "$status" != 0 ]; then
        entry=$(HISTTIMEFORMAT= builtin history 1)
        # An empty line keeps the status of the previous command: explain that command only once.
        if [[ $entry != "$__terrarium_explained" && $entry = *[![:ascii:]]* ]]; then
            terrarium typing-hint "${entry#*[0-9][ *] }"
        fi
        __terrarium_explained=$entry
    fi
    return "$status"
}
PROMPT_COMMAND="__terrarium_typing_hint${PROMPT_COMMAND:+;$PROMPT_COMMAND}"
