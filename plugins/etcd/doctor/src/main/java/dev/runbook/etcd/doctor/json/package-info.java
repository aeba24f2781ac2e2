/** The JSON output lines about backups, snapshots, cluster health and API downtime. */
@NullMarked
package dev.runbook.etcd.doctor.json;

import org.jspecify.annotations.NullMarked;
