/** {@code runbook browse} with its pages, and {@code runbook undelete}. */
@NullMarked
package dev.runbook.cli.browse;

import org.jspecify.annotations.NullMarked;
