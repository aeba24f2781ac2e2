/** The generated test of a restore that is interrupted, and of a colleague who tries to repair the hosts by hand. */
@NullMarked
package dev.runbook.cli.colleague;

import org.jspecify.annotations.NullMarked;
