/** The command that shows the recent changes in a cluster. */
@NullMarked
package dev.runbook.cli.history;

import org.jspecify.annotations.NullMarked;
