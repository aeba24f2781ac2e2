/** Finds faults in the configuration of components, such as references to missing files or to wrong addresses. */
@NullMarked
package dev.runbook.etcd.cluster.configcheck;

import org.jspecify.annotations.NullMarked;
