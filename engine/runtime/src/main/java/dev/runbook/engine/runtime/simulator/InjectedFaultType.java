package dev.runbook.engine.runtime.simulator;

/** The types of fault that can be injected into any simulated action. */
public enum InjectedFaultType implements SimulatedFault {
    /** The action is rejected and has no effect. */
    REFUSED,
    /** The action fails before it has any effect. */
    FAILED_BEFORE,
    /** The action fails after a partial effect. */
    FAILED_HALFWAY,
    /** The action takes full effect but reports a failure. */
    FAILED_AFTER,
    /** The connection is lost before the action takes effect. The next batch reconnects. */
    LOST_BEFORE,
    /** The connection is lost after the action takes effect. */
    LOST_AFTER,
    /** The connection is lost without a response, but the host executes all actions that it has received. */
    LOST_WHILE_NODE_CONTINUES,
    /** The action takes effect, and the host is unreachable from then on. */
    NODE_DIES,
    /** The action fails halfway because the disk is full. All later actions that need disk space also fail. */
    DISK_FULL,
    /** The action is delivered to the host twice. */
    REPEATED;

    @Override
    public String describe() {
        return switch (this) {
            case REFUSED -> "action rejected";
            case FAILED_BEFORE -> "action fails before taking effect";
            case FAILED_HALFWAY -> "action fails after partly taking effect";
            case FAILED_AFTER -> "action takes effect but reports a failure";
            case LOST_BEFORE -> "connection lost before the action";
            case LOST_AFTER -> "connection lost after the action";
            case LOST_WHILE_NODE_CONTINUES -> "connection lost, host continues";
            case NODE_DIES -> "host unreachable, then recovers";
            case DISK_FULL -> "disk full";
            case REPEATED -> "action delivered twice";
        };
    }
}
