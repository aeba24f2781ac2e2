/** Writes results as JUnit XML for display by CI servers. */
@NullMarked
package dev.runbook.engine.controller.reports.junit;

import org.jspecify.annotations.NullMarked;
