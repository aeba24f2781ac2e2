/** Sends requests to the KMS plugins of the API servers, from the hosts on which the plugins run. */
@NullMarked
package dev.runbook.etcd.cluster.kms;

import org.jspecify.annotations.NullMarked;
