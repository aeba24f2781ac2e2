/** Loads the history of Kubernetes objects from write-ahead logs and backups. */
@NullMarked
package dev.runbook.etcd.objects.history;

import org.jspecify.annotations.NullMarked;
