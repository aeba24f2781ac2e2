/** Recreates deleted objects from a snapshot through the live API server, without replacing existing objects. */
@NullMarked
package dev.runbook.etcd.objects.undelete;

import org.jspecify.annotations.NullMarked;
