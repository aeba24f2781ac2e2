/** Reads the configuration of the control plane's components as flat settings, and resolves the references in them. */
@NullMarked
package dev.runbook.etcd.cluster.configcheck;

import org.jspecify.annotations.NullMarked;
