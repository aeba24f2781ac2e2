/** Tests for the {@code model} package. */
@NullMarked
package dev.runbook.model;

import org.jspecify.annotations.NullMarked;
