/**
 * Provides simulated hosts that satisfy the same contract as real hosts, including files, systemd units, commands,
 * locks and journals. Plugins add services through {@link dev.runbook.engine.runtime.simulator.SimulatorExtension}.
 * Nothing in this package sleeps, prints or opens a connection.
 */
@NullMarked
package dev.runbook.engine.runtime.simulator;

import org.jspecify.annotations.NullMarked;
