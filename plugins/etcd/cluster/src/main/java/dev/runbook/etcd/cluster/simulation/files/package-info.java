/** Generates the files of simulated members in etcd's exact binary format, and the facts of failed members. */
@NullMarked
package dev.runbook.etcd.cluster.simulation.files;

import org.jspecify.annotations.NullMarked;
