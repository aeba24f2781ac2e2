/** Step types that compact and defragment the etcd database and disarm alarms. */
@NullMarked
package dev.runbook.etcd.operations.maintenance;

import org.jspecify.annotations.NullMarked;
