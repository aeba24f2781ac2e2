/** The settings and keys of a protected cluster, the verdict on its store, and the routine work that follows from both. */
@NullMarked
package dev.runbook.etcd.history.protection;

import org.jspecify.annotations.NullMarked;
