/** The {@code runbook browse} command with its web pages, and the {@code runbook undelete} command. */
@NullMarked
package dev.runbook.cli.browse;

import org.jspecify.annotations.NullMarked;
