/**
 * Models how API servers store Kubernetes objects in etcd, including keys, encodings and metadata. Also compares two
 * etcd keyspaces.
 */
@NullMarked
package dev.runbook.etcd.core.objects;

import org.jspecify.annotations.NullMarked;
