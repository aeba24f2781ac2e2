/** Brings deleted objects back from a snapshot through the live API server, and replaces none that is there. */
@NullMarked
package dev.runbook.undelete;

import org.jspecify.annotations.NullMarked;
