/** Logic shared by step types, such as stopping static pods and units and laying out data directories. */
@NullMarked
package dev.runbook.etcd.cluster.planning;

import org.jspecify.annotations.NullMarked;
