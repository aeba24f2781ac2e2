package dev.runbook.etcd.cluster.facts;

import dev.runbook.etcd.cluster.model.StartupRequirement;
import java.util.Optional;

/** A prerequisite for restarting a component on a host, with the reason if the prerequisite is not met. */
public record StartupPrerequisite(StartupRequirement requirement, Optional<String> unmetReason) {}
