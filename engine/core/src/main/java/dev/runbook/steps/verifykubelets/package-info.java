/** The {@code verify-kubelets} step type. */
@NullMarked
package dev.runbook.steps.verifykubelets;

import org.jspecify.annotations.NullMarked;
