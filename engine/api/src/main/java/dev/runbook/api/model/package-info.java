/** The records that all other packages share, such as problems, results, secrets and the predicted states of paths. */
@NullMarked
package dev.runbook.api.model;

import org.jspecify.annotations.NullMarked;
