/** Tests that diagnose clusters from prepared evidence instead of real hosts. */
@NullMarked
package dev.runbook.etcd.doctor.diagnosis;

import org.jspecify.annotations.NullMarked;
