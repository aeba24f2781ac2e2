/** Reads the history on the hosts: the members' logs, the retained copies and the archive. */
@NullMarked
package dev.runbook.etcd.history.source;

import org.jspecify.annotations.NullMarked;
