/**
 * Models how etcd is started, including the flags that each version supports and the wrapper commands that precede etcd
 * on a command line.
 */
@NullMarked
package dev.runbook.etcd.core.config.startup;

import org.jspecify.annotations.NullMarked;
