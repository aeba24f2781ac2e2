/** Reports errors and warnings in SARIF 2.1.0, the format that code scanning tools read. */
@NullMarked
package dev.runbook.engine.controller.reports.sarif;

import org.jspecify.annotations.NullMarked;
