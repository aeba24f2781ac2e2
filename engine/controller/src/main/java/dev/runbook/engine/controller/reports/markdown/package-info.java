/** Renders a plan, its errors and warnings, and its outcome as a Markdown page. */
@NullMarked
package dev.runbook.engine.controller.reports.markdown;

import org.jspecify.annotations.NullMarked;
