package dev.runbook.etcd.backup.steps;

import dev.runbook.api.step.FactRequest;
import java.util.Optional;

/** Requests the evidence about other sides that the members outside the run and the backups in a store can give. */
record SidesRequest(Optional<String> store) implements FactRequest.PluginRequest {}
