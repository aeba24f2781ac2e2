package dev.runbook.etcd.operations.upgrade;

import dev.runbook.api.step.FactRequest;

/** Requests the version of every kubelet in the cluster. */
record KubeletVersionsRequest() implements FactRequest.PluginRequest {}
