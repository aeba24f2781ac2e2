/**
 * The snapshot step type. May depend on {@code step}, {@code steps.shared} and their dependencies, but not on other
 * step types.
 */
@NullMarked
package dev.runbook.steps.snapshot;

import org.jspecify.annotations.NullMarked;
