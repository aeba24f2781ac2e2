/** Renders a plan, its problems and its outcome as a Markdown page. */
@NullMarked
package dev.runbook.report.markdown;

import org.jspecify.annotations.NullMarked;
