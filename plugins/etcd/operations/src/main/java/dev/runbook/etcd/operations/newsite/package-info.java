/** Step types that build a control plane on new hosts from a backup. */
@NullMarked
package dev.runbook.etcd.operations.newsite;

import org.jspecify.annotations.NullMarked;
