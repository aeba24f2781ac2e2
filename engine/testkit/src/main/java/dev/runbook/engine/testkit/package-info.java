/** Checks a step type against the contract that rollback, resume and simulation rely on. */
@NullMarked
package dev.runbook.engine.testkit;

import org.jspecify.annotations.NullMarked;
