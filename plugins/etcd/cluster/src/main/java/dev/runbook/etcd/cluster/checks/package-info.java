/** Step types that check the cluster before a change and verify it afterwards. */
@NullMarked
package dev.runbook.etcd.cluster.checks;

import org.jspecify.annotations.NullMarked;
