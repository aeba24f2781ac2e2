# shellcheck shell=sh disable=SC2034,SC2154
# The commands that only read runbooks, playbooks and inventories, or that use simulated hosts.
prerequisites='ansible-playbook ansible-inventory'
tasks=$((100 * scale)) items=$((300 * scale)) hosts=$((30 * scale)) listed_hosts=$((1000 * scale)) proved_steps=$((2 * scale))

set_up() {
    cd "$work" || exit
    # Use an empty configuration, so that the user's Ansible settings do not apply.
    : >ansible.cfg
    # A scheduled job has its own user, who must be able to read the files.
    chmod 755 .
    print_inventory 3 >three.ini
    print_inventory "$hosts" >hosts.ini
    print_inventory "$listed_hosts" >listed.ini
    print_playbook 20 /etc/app >short.yml
    print_playbook "$tasks" /etc/app >tasks.yml
    print_loop "$items" >loop.yml
    print_runbook "$tasks" /etc >steps.yml
    print_runbook "$proved_steps" /etc >proved.yml
}

measure_saved_plan() {
    measure plan steps.yml -i three.ini --simulate -o steps.plan
    measure plan show steps.plan
}

declare_rows() {
    row 'validate, tasks' "$tasks tasks" versus 'ansible-playbook --syntax-check' 'ansible-playbook --syntax-check tasks.yml -i three.ini' \
        validate tasks.yml -i three.ini
    row 'validate, steps' "$tasks steps" measure validate steps.yml -i three.ini
    row 'validate, hosts' "$hosts hosts" measure validate short.yml -i hosts.ini
    row 'validate, restore' - measure validate restore -i simulated
    row 'plan --simulate, tasks' "$tasks tasks" measure plan tasks.yml -i three.ini --simulate
    row 'plan --simulate, loop' "$items items" measure plan loop.yml -i three.ini --simulate
    row 'plan --simulate, hosts' "$hosts hosts" measure plan short.yml -i hosts.ini --simulate
    row 'plan --simulate, steps; plan show' "$tasks steps" measure_saved_plan
    row 'apply --simulate, steps' "$tasks steps" measure apply steps.yml -i three.ini --simulate -y
    row 'apply --simulate, hosts' "$hosts hosts" measure apply short.yml -i hosts.ini --simulate -y
    row 'prove, steps' "$proved_steps steps" measure prove proved.yml -i three.ini
    row 'prove, restore' - measure prove restore
    row 'inventory show' "$listed_hosts hosts" versus ansible-inventory 'ansible-inventory -i listed.ini --graph' \
        inventory show -i listed.ini --graph
    row show "$tasks steps" measure show steps.yml
    row 'schedule render' "$tasks steps" measure schedule render --cron steps.yml -i three.ini --at @daily
    row 'schedule in-cluster' - measure schedule in-cluster s3://backups/prod --allow-unencrypted --image runbook --at @daily
    row list - measure list
    row steps - measure steps
    row schema - measure schema
    row completion - measure completion bash
    row 'demo --simulate' - measure demo --simulate
}
