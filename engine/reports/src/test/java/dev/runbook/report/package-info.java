/** Tests for the {@code report} package. */
@NullMarked
package dev.runbook.report;

import org.jspecify.annotations.NullMarked;
