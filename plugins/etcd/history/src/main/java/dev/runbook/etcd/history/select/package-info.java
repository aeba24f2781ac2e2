/**
 * Decides what can be recovered and what may be deleted. No class here reads a store, a host or a clock.
 *
 * <p>The inputs are {@link ClusterBackups} and {@link RecoverablePoints} for a store, and {@link Timeline} for the archives on
 * the hosts. They answer three questions:
 *
 * <ul>
 *   <li>Which periods can be recovered? See {@link RecoverablePoints#listPeriods} and {@link Timeline#findWindows}.
 *   <li>What leads to a point? {@link LatestBackups} decides what {@code latest} means, and {@link ReplayBases} and
 *       {@link ArchivePoints} choose the start of a replay.
 *   <li>What do the promised points need? See {@link BackupRetention}, {@link LogRetention} and
 *       {@link ClusterBackups#listNeededBy}.
 * </ul>
 */
@NullMarked
package dev.runbook.etcd.history.select;

import org.jspecify.annotations.NullMarked;
