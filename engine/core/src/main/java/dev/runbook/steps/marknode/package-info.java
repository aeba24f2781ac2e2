/** The {@code mark-node} step type. */
@NullMarked
package dev.runbook.steps.marknode;

import org.jspecify.annotations.NullMarked;
