/**
 * The {@code runbook prove} command, which tests a plan against failure scenarios on simulated nodes.
 *
 * <p>May depend on {@code apply} (to prepare the plan), the inventory, the terminal, the options and the engine. Does
 * not connect to any host.
 */
@NullMarked
package dev.runbook.cli.prove;

import org.jspecify.annotations.NullMarked;
