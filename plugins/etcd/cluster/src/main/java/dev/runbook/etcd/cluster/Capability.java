package dev.runbook.etcd.cluster;

import dev.runbook.api.step.StepType;
import java.util.List;

/** One subject of the etcd plugin, such as restores or maintenance. {@code EtcdPlugin} lists the capabilities. */
public interface Capability {
    /** Returns the step types, in the order of the reference documentation. */
    List<StepType<?>> steps();

    /** Returns the actions, probes and edits, as {@link dev.runbook.api.step.Plugin#storedTypes()} does. */
    default List<Class<?>> storedTypes() {
        return List.of();
    }
}
