/** Step types that back up etcd and the certificates, and that test a backup in a restore drill. */
@NullMarked
package dev.runbook.etcd.backup.steps;

import org.jspecify.annotations.NullMarked;
