/** Predicts which members and API servers are serving during a plan, and makes restarts rolling so that enough remain. */
@NullMarked
package dev.runbook.etcd.cluster.availability;

import org.jspecify.annotations.NullMarked;
