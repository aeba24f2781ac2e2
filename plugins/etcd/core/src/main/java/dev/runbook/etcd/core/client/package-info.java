/**
 * A read-only client for one running etcd member.
 *
 * <p>Changes to etcd are made by the actions of a plan, never through this client.
 */
@NullMarked
package dev.runbook.etcd.core.client;

import org.jspecify.annotations.NullMarked;
