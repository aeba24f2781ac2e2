/** Indexes Kubernetes objects across multiple snapshots, to search them and list their versions. */
@NullMarked
package dev.runbook.browse;

import org.jspecify.annotations.NullMarked;
