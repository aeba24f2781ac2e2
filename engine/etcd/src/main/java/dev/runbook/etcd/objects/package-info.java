/**
 * Models how API servers store Kubernetes objects in etcd, including keys, encodings and metadata, and compares two
 * stores.
 *
 * <p>May depend on {@code dev.runbook.etcd.snapshot}, {@code dev.runbook.etcd.kinds}, the JDK, Jackson and the protobuf
 * runtime.
 */
@NullMarked
package dev.runbook.etcd.objects;

import org.jspecify.annotations.NullMarked;
