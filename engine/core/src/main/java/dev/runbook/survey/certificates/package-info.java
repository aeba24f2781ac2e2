/** Finds every certificate of a control plane, and signs it anew. Private keys stay in this package. */
@NullMarked
package dev.runbook.survey.certificates;

import org.jspecify.annotations.NullMarked;
