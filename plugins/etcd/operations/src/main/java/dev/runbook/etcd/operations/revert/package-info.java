/** Uses the records of earlier runs to revert restores and etcd upgrades, and to estimate downtime. */
@NullMarked
package dev.runbook.etcd.operations.revert;

import org.jspecify.annotations.NullMarked;
