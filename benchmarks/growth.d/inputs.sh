# shellcheck shell=sh
# Prints the inventories, playbooks and runbooks that the rows of benchmarks/growth use.

# Prints an INI inventory with ten hosts in each rack. The group "web" contains the racks.
print_inventory() { # hosts
    seq "$1" | awk '
        NR % 10 == 1 { print "[rack" ++racks ":vars]\nrack=" racks "\n[rack" racks "]" }
        { print "web" NR " ansible_host=web" NR ".invalid weight=" NR % 7 }
        END { print "[web:children]"; for (rack = 1; rack <= racks; rack++) print "rack" rack }'
}

# Prints a playbook with five tasks for each service.
print_playbook() { # tasks directory
    printf -- '- hosts: all\n  gather_facts: false\n  vars: {root: %s}\n  tasks:\n' "$2"
    for service in $(seq $(($1 / 5))); do
        cat <<END
    - name: Choose the port of service $service
      set_fact: {port_$service: "{{ 8000 + $service }}"}
    - name: Create the directory of service $service
      file: {path: "{{ root }}/$service", state: directory, mode: "0755"}
    - name: Configure service $service
      copy: {dest: "{{ root }}/$service/main.conf", content: "listen {{ inventory_hostname }}:{{ port_$service }}\n", mode: "0644"}
    - name: Register service $service
      lineinfile: {path: "{{ root }}/services", line: "service $service", create: true, mode: "0644"}
      when: port_$service | int > 0
    - name: Enable service $service
      file: {src: "{{ root }}/$service/main.conf", dest: "{{ root }}/$service.conf", state: link}
END
    done
}

# Prints a playbook whose only task writes a file for each item.
print_loop() { # items
    cat <<END
- hosts: all
  gather_facts: false
  tasks:
    - copy: {dest: "/etc/{{ item }}.conf", content: "{{ item }}", mode: "0644"}
      loop: "{{ range($1) | list }}"
END
}

# Prints a runbook in which every second step writes a file, and the others run a command that has an undo.
print_runbook() { # steps directory
    printf 'name: Write files\nhosts: all\nsteps:\n'
    for number in $(seq $(($1 / 2))); do
        echo "  - copy: {dest: $2/$number.conf, content: '{{ inventory_hostname }}', mode: '0644'}"
        echo "  - command: {argv: [touch, $2/$number.done], undo: [rm, -f, $2/$number.done]}"
    done
}
