/** Tests for the style and security of HTML pages. */
@NullMarked
package dev.runbook.report.page;

import org.jspecify.annotations.NullMarked;
