/** The step {@code restart-static-pods}. */
@NullMarked
package dev.runbook.steps.restartstaticpods;

import org.jspecify.annotations.NullMarked;
