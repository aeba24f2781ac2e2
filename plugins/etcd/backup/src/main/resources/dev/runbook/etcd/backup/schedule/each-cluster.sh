# Applies a runbook to one of several clusters. The completion index of this pod selects the inventory, in name order.
# Arguments: the inventory directory, the number of inventories when the job was rendered, and the command.
set -eu
directory=$1 clusters=$2
shift 2
index=0
for inventory in "$directory"/*; do
    if [ "$index" -eq "$JOB_COMPLETION_INDEX" ]; then
        if [ "$index" -lt "$clusters" ]; then exec "$@" -i "$inventory"; fi
        echo "$inventory is new; render the job again, otherwise its cluster is not backed up" >&2
        exit 2
    fi
    index=$((index + 1))
done
# The job has one extra index, which only detects inventories that were added later.
if [ "$JOB_COMPLETION_INDEX" -lt "$clusters" ]; then
    echo "$directory has $index inventories, but the job expects $clusters; render the job again" >&2
    exit 2
fi
