/**
 * Renders a run, a plan or the results of {@code runbook prove} as a single HTML file that needs no network access,
 * scripts or other files.
 *
 * <p>This package reads no files other than its own templates and style sheet.
 */
@NullMarked
package dev.runbook.engine.controller.reports.html;

import org.jspecify.annotations.NullMarked;
