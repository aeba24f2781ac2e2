/** Tests for the {@code step} package. */
@NullMarked
package dev.runbook.step;

import org.jspecify.annotations.NullMarked;
