# The JSON Schema of an inventory. `runbook schema inventory` prints it as JSON.
$schema: 'https://json-schema.org/draft/2020-12/schema'
title: Inventory
description: 'Groups of hosts in the Ansible YAML inventory format. Some groups have a special meaning. See docs/reference/inventory.md.'
type: object
properties: {plugin: false}
additionalProperties: {$ref: '#/$defs/group'}
$defs:
  group:
    type: [object, 'null']
    properties:
      hosts: {$ref: '#/$defs/hosts'}
      children:
        description: 'The child groups of this group.'
        type: [object, 'null']
        additionalProperties: {$ref: '#/$defs/group'}
      vars: {description: 'Variables that apply to every host in the group.', $ref: '#/$defs/vars'}
  hosts:
    description: 'The hosts in the group, by name, with their variables. A range such as cp[1:3] expands to three hosts.'
    type: [object, string, 'null']
    additionalProperties: {$ref: '#/$defs/vars'}
  vars:
    type: [object, 'null']
    properties:
      ansible_host:
        description: 'The address of the host. Defaults to the host name.'
        type: [string, number, boolean, 'null']
      ansible_port:
        description: 'The SSH port of the host. Defaults to 22.'
        anyOf: [{type: integer, minimum: 1, maximum: 65535}, {type: string, pattern: '^[0-9]{1,5}$'}, {type: 'null'}]
      ansible_user: {description: 'The SSH login user. Defaults to the local user.', type: [string, number, boolean, 'null']}
      ansible_password:
        description: 'The password for SSH password authentication.'
        type: [string, number, boolean, 'null']
      ansible_ssh_private_key_file:
        description: 'The path of the SSH private key on the controller.'
        type: [string, number, boolean, 'null']
      ansible_ssh_args:
        description: 'Arguments for ssh, placed before all other arguments.'
        type: [string, number, boolean, 'null']
      ansible_ssh_common_args:
        description: 'Arguments for ssh, such as -J user@host, -p, -l and -i.'
        type: [string, number, boolean, 'null']
      ansible_ssh_extra_args:
        description: 'Arguments for ssh, placed after all other arguments.'
        type: [string, number, boolean, 'null']
      expect:
        description: 'Set to unreachable if the host is down and runs should continue without it.'
        type: [string, number, boolean, 'null']
      runbook_allow:
        description: 'Set to sudo-io-log to accept that the I/O log of sudo receives confidential data.'
        type: [string, array, 'null']
      ansible_connection:
        enum: [ssh, smart, paramiko, paramiko_ssh, ansible.builtin.ssh, openssh, local, ansible.builtin.local, simulated, null]
      # These are the spellings that Ansible accepts, so that the schema works in editors with any YAML version.
      ansible_become:
        description: 'Whether to run commands with sudo.'
        enum: [true, false, 0, 1, 'yes', 'Yes', 'YES', 'no', 'No', 'NO', 'on', 'On', 'ON', 'off', 'Off', 'OFF', 'true', 'True', 'TRUE', 'false', 'False', 'FALSE', '1', '0', null]
      ansible_become_user:
        description: 'The user that sudo runs commands as. Defaults to root.'
        type: [string, number, boolean, 'null']
      ansible_become_password: {description: 'The password for sudo.', type: [string, number, boolean, 'null']}
      ansible_become_method:
        description: 'The privilege escalation method. Only sudo is supported.'
        type: [string, number, boolean, 'null']
