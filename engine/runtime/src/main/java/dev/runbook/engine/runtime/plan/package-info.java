/**
 * Builds a plan from a runbook and facts. A plan lists every action on every host before any action is executed.
 * Planning has no side effects.
 */
@NullMarked
package dev.runbook.engine.runtime.plan;

import org.jspecify.annotations.NullMarked;
