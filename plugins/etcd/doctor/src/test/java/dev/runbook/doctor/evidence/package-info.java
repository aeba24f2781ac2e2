/** Tests of how the evidence is read. */
@NullMarked
package dev.runbook.doctor.evidence;

import org.jspecify.annotations.NullMarked;
