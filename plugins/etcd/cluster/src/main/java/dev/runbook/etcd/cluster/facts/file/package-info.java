/**
 * Stores the facts of real hosts in a file with secrets masked, so that plans can be built and simulated without access
 * to the hosts. This package performs no disk I/O.
 */
@NullMarked
package dev.runbook.etcd.cluster.facts.file;

import org.jspecify.annotations.NullMarked;
