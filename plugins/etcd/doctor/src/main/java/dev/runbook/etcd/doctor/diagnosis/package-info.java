/** Derives root causes and their fixes from the evidence. Nothing in this package contacts a host. */
@NullMarked
package dev.runbook.etcd.doctor.diagnosis;

import org.jspecify.annotations.NullMarked;
