/** Derives the host prerequisites of static pods from their manifests and flags. Does not access any host. */
@NullMarked
package dev.runbook.etcd.cluster.prerequisites;

import org.jspecify.annotations.NullMarked;
