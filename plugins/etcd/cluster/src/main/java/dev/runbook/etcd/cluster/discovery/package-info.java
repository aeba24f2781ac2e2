/** Discovers a cluster's hosts from etcd's own data, starting from one host or file, and writes an inventory. */
@NullMarked
package dev.runbook.etcd.cluster.discovery;

import org.jspecify.annotations.NullMarked;
