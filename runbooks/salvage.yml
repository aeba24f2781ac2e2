# yaml-language-server: $schema=../docs/schema/runbook.schema.json
# Creates a snapshot from the surviving data of a cluster that has lost quorum. The members' data is not modified.
#
#   runbook apply salvage -i inventory/prod.yml -e to=salvaged.db
#
# To salvage and restore with one command, use `runbook apply restore-lost-quorum`. `runbook revert` uses this runbook to read
# the data directories that a restore has retained.
name: Create a snapshot from member data on disk
hosts: etcd

inputs:
  to: {type: string, description: Local file to create. The file must not exist}
  data: {type: list, default: [], description: 'Additional copies of member data, such as mounted volume snapshots, as HOST:/DIRECTORY. Each directory must contain member/'}
  copies_only: {type: bool, default: false, description: 'Consider only the copies in data, and ignore the data that the members currently use'}
  survivor: {type: string, default: '', description: HOST or HOST:/DIRECTORY whose data is salvaged. Defaults to the data with the most recent log}
  work_dir: {type: string, default: /var/lib, description: Directory for temporary data on the host whose data is salvaged}
  database_only: {type: bool, default: false, description: 'Copy only the database, for data that etcd cannot start with. Entries that are only in the write-ahead log are lost'}

steps:
  # The plan shows how recent each host's data is. An isolated etcd process replays the write-ahead log on a copy of the most
  # recent data.
  - name: Create a snapshot from the most recent member data
    salvage:
      to: '{{ inputs.to }}'
      data: '{{ inputs.data }}'
      copies_only: '{{ inputs.copies_only }}'
      survivor: '{{ inputs.survivor }}'
      work_dir: '{{ inputs.work_dir }}'
      database_only: '{{ inputs.database_only }}'
