/** Lays out the data directories of members, checks their disks, and decides which copy of the data is the newest. */
@NullMarked
package dev.runbook.etcd.cluster.datadir;

import org.jspecify.annotations.NullMarked;
