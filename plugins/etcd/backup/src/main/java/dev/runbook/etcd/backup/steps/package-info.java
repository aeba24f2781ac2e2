/** Step types that back up etcd and the hosts' files, and the plan rule that links the parts of a backup. */
@NullMarked
package dev.runbook.etcd.backup.steps;

import org.jspecify.annotations.NullMarked;
