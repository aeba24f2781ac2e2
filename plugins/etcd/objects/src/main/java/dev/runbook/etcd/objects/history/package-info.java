/** Loads the history of Kubernetes objects from write-ahead logs and backups, and groups the changes into events. */
@NullMarked
package dev.runbook.etcd.objects.history;

import org.jspecify.annotations.NullMarked;
