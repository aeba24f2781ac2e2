/** Finds and renews the certificates of a control plane. Private keys never leave this package. */
@NullMarked
package dev.runbook.etcd.operations.certificates;

import org.jspecify.annotations.NullMarked;
