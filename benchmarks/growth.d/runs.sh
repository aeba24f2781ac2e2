# shellcheck shell=sh disable=SC2034,SC2154
# The commands that apply a runbook and manage its run. The only host is this machine, and the steps write to a temporary directory.
prerequisites='ansible-playbook'
steps=$((10 * scale)) runs=$((30 * scale))

set_up() {
    cd "$work" || exit
    : >ansible.cfg
    echo 'controller ansible_connection=local' >local.ini
    print_playbook "$steps" "$work/app" >tasks.yml
    print_runbook "$steps" "$work/app" >steps.yml
    echo "  - {command: {argv: [test, -e, $work/ready], read_only: true}, on_failure: stop}" >>steps.yml
}

empty_directory() {
    rm -rf app ready
    mkdir app
}

print_last_run() {
    basename "$(printf '%s\n' "$RUNBOOK_STATE"/runs/* | tail -n 1)"
}

clean_last_run() {
    prepare "$runbook" runs clean "$(print_last_run)" -y
}

# Leaves a run that has stopped at its last step.
stop_run() {
    empty_directory
    # A row that fails must not leave this machine locked.
    trap '[ $? = 0 ] || "$runbook" rollback "$(print_last_run)" -y' EXIT
    expect_status 4 "$runbook" apply steps.yml -i local.ini -y
    run=$(print_last_run)
}

measure_playbook() {
    empty_directory
    measure apply tasks.yml -i local.ini -y
    empty_directory
    compare Ansible env ANSIBLE_PIPELINING=1 ansible-playbook tasks.yml -i local.ini
    clean_last_run
}

measure_finished_run() {
    stop_run
    touch ready
    measure resume "$run" -y
    measure runs show "$run"
    measure runs watch "$run"
    measure revert "$run" -y
    rmdir app
    measure runs clean "$run" "$(print_last_run)" -y
}

measure_rollback() {
    stop_run
    measure unlock -i local.ini -y
    measure rollback "$run" -y
    rmdir app
    clean_last_run
}

# Lists copies of one simulated run.
measure_list() {
    RUNBOOK_STATE=$work/copies
    prepare "$runbook" apply maintain -i simulated -y
    run=$(print_last_run)
    for copy in $(seq -f '20260101-000000-%04g-sim' $((runs - 1))); do
        cp -a "$RUNBOOK_STATE/runs/$run" "$RUNBOOK_STATE/runs/$copy"
    done
    measure runs list
    [ "$(grep -c succeeded output)" = "$runs" ]
}

declare_rows() {
    row apply "$steps tasks" measure_playbook
    row 'resume; runs show; runs watch; revert; runs clean' "$steps steps" measure_finished_run
    row 'unlock; rollback' "$steps steps" measure_rollback
    row 'runs list' "$runs runs" measure_list
}
