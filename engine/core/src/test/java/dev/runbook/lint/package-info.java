/** Tests for the lint rules. Each rule has one runbook that violates it and one that does not. */
@NullMarked
package dev.runbook.lint;

import org.jspecify.annotations.NullMarked;
