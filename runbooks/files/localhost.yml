# The inventory with which `runbook protect` installs its service.
all:
  hosts:
    localhost: {ansible_connection: local}
