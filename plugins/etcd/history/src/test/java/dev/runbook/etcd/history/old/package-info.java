/** The code that the selection has replaced. */
package dev.runbook.etcd.history.old;
