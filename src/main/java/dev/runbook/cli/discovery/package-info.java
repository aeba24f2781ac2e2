/**
 * The {@code runbook inventory} commands, which generate an inventory from a cluster, compare an inventory with the
 * cluster, and display an inventory.
 *
 * <p>May depend on options, the terminal, connections, snapshots and the engine, but not on runs.
 */
@NullMarked
package dev.runbook.cli.discovery;

import org.jspecify.annotations.NullMarked;
