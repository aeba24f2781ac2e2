/**
 * Inventory hosts and the means to reach them: connections, passwords, simulated nodes, and {@code runbook facts}.
 *
 * <p>May depend on the options, the terminal and the engine, but not on runs.
 */
@NullMarked
package dev.runbook.cli.inventory;

import org.jspecify.annotations.NullMarked;
