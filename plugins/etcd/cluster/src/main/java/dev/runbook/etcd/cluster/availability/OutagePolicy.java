package dev.runbook.etcd.cluster.availability;

/** Whether a step may make etcd or the API unavailable, and otherwise how the user can allow that. */
enum OutagePolicy {
    /** A runbook declares an outage with {@code stop-apiserver} or {@code stop-etcd}. */
    NEEDS_STOP_STEP,
    /** A playbook must stay valid for Ansible, so the operator accepts its outage on the command line. */
    NEEDS_OPTION,
    ALLOWED
}
