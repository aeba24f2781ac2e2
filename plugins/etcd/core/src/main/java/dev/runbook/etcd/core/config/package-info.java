/**
 * Locates and reads a member's configuration, and changes individual values while leaving every other byte intact.
 * Supports static pod manifests, systemd units with their environment files, and the etcd configuration file.
 *
 * <p>Contains only pure functions over text.
 */
@NullMarked
package dev.runbook.etcd.core.config;

import org.jspecify.annotations.NullMarked;
