/** The {@code restart-static-pods} step type. */
@NullMarked
package dev.runbook.steps.restartstaticpods;

import org.jspecify.annotations.NullMarked;
