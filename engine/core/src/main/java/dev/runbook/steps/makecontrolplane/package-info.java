/** The step type {@code make-control-plane}. */
@NullMarked
package dev.runbook.steps.makecontrolplane;

import org.jspecify.annotations.NullMarked;
