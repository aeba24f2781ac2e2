/** The actions that save a snapshot or a host's files: on the host, on the controller or in a backup store. */
@NullMarked
package dev.runbook.etcd.backup.actions;

import org.jspecify.annotations.NullMarked;
