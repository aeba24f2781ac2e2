/** Secures the old values of objects, and finds them in the log, on the controller, in the archive and in backups. */
@NullMarked
package dev.runbook.etcd.objects.lookup;

import org.jspecify.annotations.NullMarked;
