/** Restores a snapshot, tests a restore, salvages a database, replays a log to a point in time, and reverts a restore. */
@NullMarked
package dev.runbook.etcd.operations.restore;

import org.jspecify.annotations.NullMarked;
