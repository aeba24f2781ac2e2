/** Creates, lists, verifies and prunes etcd backups. */
@NullMarked
package dev.runbook.etcd.backup;

import org.jspecify.annotations.NullMarked;
