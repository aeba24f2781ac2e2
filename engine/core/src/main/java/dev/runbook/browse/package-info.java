/** Objects over many snapshots: an index of each, searches, and versions. */
@NullMarked
package dev.runbook.browse;

import org.jspecify.annotations.NullMarked;
