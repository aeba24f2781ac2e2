/** Finds the follow-up work that a restore requires in Kubernetes, because state outside etcd is not restored. */
@NullMarked
package dev.runbook.etcd.core.postrestore;

import org.jspecify.annotations.NullMarked;
