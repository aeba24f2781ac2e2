# shellcheck shell=sh disable=SC2154
# Selects and measures the rows of benchmarks/growth, and appends the measurements to $results for report.py.

print_row_names() { # names
    echo "$1" | tr ';' '\n' | sed "s/^ */$group: /"
}

# row NAMES INPUT COMMAND...: runs a command that calls `measure` once for each name, if one of the names is selected.
# Semicolons separate the names. Each starts with runbook's command, as in "apply backup" or "validate, tasks".
# INPUT describes the input. A row with the input "-" has none that could grow, and runs only at the small scale.
row() {
    names=$1 input=$2
    shift 2
    print_row_names "$names" | grep -qE "$pattern" || return 0
    [ "$input" != - ] || [ "$scale" = 1 ] || return 0
    set +e
    (
        set -e
        "$@"
    )
    # shellcheck disable=SC2181 # a test of the subshell would turn off its set -e
    [ $? = 0 ] || record_failure "$names"
    set -e
}

record_failure() { # names
    printf 'failed\t%s\n' "$1$build_suffix" >>"$results"
}

# measure ARGUMENT...: measures runbook for the next name of the row. Its output is then in $work/output.
measure() {
    measure_command "$runbook" "$@"
}

measure_command() { # command...
    measured=${names%%;*}$build_suffix names=${names#*; }
    compare runbook "$@"
}

# compare TOOL COMMAND...: measures another tool for the last name. A shell function has no CPU time or memory.
compare() {
    tool=$1
    shift
    echo >"$work/usage"
    case $(command -v "$1") in */*) set -- /usr/bin/time -q -o "$work/usage" -f '%U %S %M' "$@" ;; esac
    time_command "$measured, $input, $tool" "$@" </dev/null
    printf '%s\t' "$measured" "$scale" "$input" "$tool" "$elapsed" | cat - "$work/usage" >>"$results"
}

# versus TOOL SCRIPT ARGUMENT...: measures runbook with the arguments, and then another tool with a shell script.
versus() {
    other=$1 script=$2
    shift 2
    measure "$@"
    compare "$other" sh -ec "$script"
}

# expect_status STATUS COMMAND...: runs a command that prepares a row, and prints its output only if the status differs.
expect_status() {
    expected=$1 actual=0
    shift
    "$@" >"$work/preparation" 2>&1 </dev/null || actual=$?
    [ "$actual" = "$expected" ] || { tail -n 40 "$work/preparation"; echo "exit status $actual instead of $expected: $*"; return 1; }
}

prepare() { # command...
    expect_status 0 "$@"
}
