/** Values that actions, facts and steps share, such as connection settings, state flags and kubeadm's paths. Depends on no other package of this module. */
@NullMarked
package dev.runbook.etcd.cluster.model;

import org.jspecify.annotations.NullMarked;
