/** Formats errors and warnings as GitHub Actions annotations, which GitHub displays next to the affected lines. */
@NullMarked
package dev.runbook.engine.controller.reports.github;

import org.jspecify.annotations.NullMarked;
