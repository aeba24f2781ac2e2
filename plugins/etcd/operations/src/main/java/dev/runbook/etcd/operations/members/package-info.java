/** Adds, promotes and removes etcd members, and transfers leadership. */
@NullMarked
package dev.runbook.etcd.operations.members;

import org.jspecify.annotations.NullMarked;
