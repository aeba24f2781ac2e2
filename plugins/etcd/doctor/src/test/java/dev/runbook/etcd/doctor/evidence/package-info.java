/** Tests of how the evidence is read. */
@NullMarked
package dev.runbook.etcd.doctor.evidence;

import org.jspecify.annotations.NullMarked;
