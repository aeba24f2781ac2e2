/** Defines what a capability is. The packages below hold the code that several capabilities share. */
@NullMarked
package dev.runbook.etcd.cluster;

import org.jspecify.annotations.NullMarked;
