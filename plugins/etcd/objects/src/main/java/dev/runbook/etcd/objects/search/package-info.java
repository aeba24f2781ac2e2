/** Indexes Kubernetes objects across multiple snapshots, to search them and list their versions. */
@NullMarked
package dev.runbook.etcd.objects.search;

import org.jspecify.annotations.NullMarked;
