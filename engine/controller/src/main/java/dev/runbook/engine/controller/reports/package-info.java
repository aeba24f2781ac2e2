/** Generates human-readable and machine-readable reports. This package only formats data and prints nothing. */
@NullMarked
package dev.runbook.engine.controller.reports;

import org.jspecify.annotations.NullMarked;
