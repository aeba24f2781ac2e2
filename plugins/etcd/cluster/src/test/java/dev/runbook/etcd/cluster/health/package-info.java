@NullMarked
package dev.runbook.etcd.cluster.health;

import org.jspecify.annotations.NullMarked;
