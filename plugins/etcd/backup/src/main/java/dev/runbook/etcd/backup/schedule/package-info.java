/**
 * Renders systemd, cron and Kubernetes schedules that apply a runbook periodically.
 *
 * <p>Changes no file.
 */
@NullMarked
package dev.runbook.etcd.backup.schedule;

import org.jspecify.annotations.NullMarked;
