# shellcheck shell=bash
# Bash completion for sinkproof. Commands, flags and names come from the program itself.

_sinkproof_names()
{
    "$1" list "$2" 2>/dev/null | awk '/^[^ ]/ { print $1 }'
}

_sinkproof_words()
{
    local program=$1 current=$2 previous=$3 command=${COMP_WORDS[1]} help
    if [ "$COMP_CWORD" -eq 1 ] || [ "$command" = help ]; then
        "$program" help all | awk '/^  [^ ]/ { print $1 }'
        return
    fi
    help=$("$program" help "$command" 2>/dev/null)
    case $previous in
    --profile) echo documented observed adversary ;;
    --policy) echo seeds pct mixed ;;
    --oracle | --without-oracle | --stop-at) _sinkproof_names "$program" oracles ;;
    esac
    # The value of any other flag is left to the shell's file name completion.
    [[ $previous != -* || $help != *$'\n'"  $previous "[!\ ]* ]] || return
    case $current:$(grep '^usage: ' <<<"$help") in
    -*) awk '/^  -/ { print $1 }' <<<"$help" ;;
    *'sinkproof list '*) sed -n '1{s/.*\[//; s/\].*//; s/|/ /gp}' <<<"$help" ;;
    *'sinkproof check '*) _sinkproof_names "$program" sinks ;;
    *CLAIM*) _sinkproof_names "$program" claims ;;
    *SCENARIO*) _sinkproof_names "$program" scenarios ;;
    esac
}

_sinkproof()
{
    mapfile -t COMPREPLY < <(compgen -W "$(_sinkproof_words "$@")" -- "$2")
}

complete -o default -F _sinkproof sinkproof
