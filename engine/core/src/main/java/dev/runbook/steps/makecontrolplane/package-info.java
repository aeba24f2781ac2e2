/** The {@code make-control-plane} step type. */
@NullMarked
package dev.runbook.steps.makecontrolplane;

import org.jspecify.annotations.NullMarked;
