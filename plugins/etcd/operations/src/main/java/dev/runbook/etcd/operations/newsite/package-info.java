/** Builds a control plane on new hosts, from a backup or from a healthy host. */
@NullMarked
package dev.runbook.etcd.operations.newsite;

import org.jspecify.annotations.NullMarked;
