/**
 * Checks the semantics of a loaded runbook, such as whether the steps are in a valid order and run on the required
 * hosts. Step types declare their own preconditions and effects, so no lint rule refers to a step type by name.
 *
 * <p>This package has no side effects.
 */
@NullMarked
package dev.runbook.engine.language.lint;

import org.jspecify.annotations.NullMarked;
