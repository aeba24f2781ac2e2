/** Rotates the key with which the API servers encrypt objects in etcd. */
@NullMarked
package dev.runbook.etcd.operations.encryption;

import org.jspecify.annotations.NullMarked;
