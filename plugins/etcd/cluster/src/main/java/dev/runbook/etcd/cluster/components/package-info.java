/** Plans the actions that stop, start and reconfigure one component, as a static pod or as a systemd unit. */
@NullMarked
package dev.runbook.etcd.cluster.components;

import org.jspecify.annotations.NullMarked;
