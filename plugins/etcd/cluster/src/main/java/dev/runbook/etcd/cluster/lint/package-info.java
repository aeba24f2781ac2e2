/** The lint rules and inventory group names for runbooks that change a control plane. */
@NullMarked
package dev.runbook.etcd.cluster.lint;

import org.jspecify.annotations.NullMarked;
