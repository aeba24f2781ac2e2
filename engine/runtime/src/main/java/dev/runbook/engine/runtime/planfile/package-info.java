/** Serializes a plan so that it can be reviewed and later applied once. This package performs no disk I/O. */
@NullMarked
package dev.runbook.engine.runtime.planfile;

import org.jspecify.annotations.NullMarked;
