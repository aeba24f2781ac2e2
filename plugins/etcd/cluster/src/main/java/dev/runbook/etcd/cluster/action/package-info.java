/**
 * The interfaces that the actions and probes of the etcd plugin implement. Each implementation is in the package of
 * its subject, and supplies its own execution and simulation.
 */
@NullMarked
package dev.runbook.etcd.cluster.action;

import org.jspecify.annotations.NullMarked;
