/**
 * Derives the files and images that control plane components need from their manifests and systemd units, and checks
 * that they are present.
 */
@NullMarked
package dev.runbook.etcd.cluster.gather.startup;

import org.jspecify.annotations.NullMarked;
