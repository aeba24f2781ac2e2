/** The diagnostic log. */
@NullMarked
package dev.runbook.cli.log;

import org.jspecify.annotations.NullMarked;
