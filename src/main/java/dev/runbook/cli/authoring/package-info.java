/**
 * The commands for runbook authors: {@code runbook validate}, {@code steps} and {@code schema}.
 *
 * <p>May depend on the options and terminal packages and the engine. These commands never connect to a host.
 */
@NullMarked
package dev.runbook.cli.authoring;

import org.jspecify.annotations.NullMarked;
