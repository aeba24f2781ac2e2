/** The step type {@code update-objects}. */
@NullMarked
package dev.runbook.steps.updateobjects;

import org.jspecify.annotations.NullMarked;
