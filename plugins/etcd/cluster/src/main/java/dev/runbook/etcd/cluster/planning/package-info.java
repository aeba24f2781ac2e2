/** The base class and the context of every step type, and the explanations and hints that their errors share. */
@NullMarked
package dev.runbook.etcd.cluster.planning;

import org.jspecify.annotations.NullMarked;
