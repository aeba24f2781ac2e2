/** Indexes Kubernetes objects across multiple snapshots, to search them and list their versions. */
@NullMarked
package dev.runbook.objects.search;

import org.jspecify.annotations.NullMarked;
