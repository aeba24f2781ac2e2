/** The step {@code verify-kubelets}. */
@NullMarked
package dev.runbook.steps.verifykubelets;

import org.jspecify.annotations.NullMarked;
