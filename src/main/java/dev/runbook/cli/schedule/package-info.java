/**
 * The {@code runbook schedule} command, which generates scheduler configuration for recurring runs.
 *
 * <p>May depend on the options, the terminal and the engine. Does not connect to any host.
 */
@NullMarked
package dev.runbook.cli.schedule;

import org.jspecify.annotations.NullMarked;
