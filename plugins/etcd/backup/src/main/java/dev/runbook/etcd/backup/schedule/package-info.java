/**
 * Renders systemd, cron and Kubernetes schedules that apply a runbook periodically.
 *
 * <p>Only transforms text and has no side effects.
 */
@NullMarked
package dev.runbook.etcd.backup.schedule;

import org.jspecify.annotations.NullMarked;
