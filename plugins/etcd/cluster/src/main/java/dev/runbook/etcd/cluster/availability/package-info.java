/** Logic shared by steps that change the etcd version, or change one member at a time in a running cluster. */
@NullMarked
package dev.runbook.etcd.cluster.availability;

import org.jspecify.annotations.NullMarked;
