/** The step type {@code mark-node}. */
@NullMarked
package dev.runbook.steps.marknode;

import org.jspecify.annotations.NullMarked;
