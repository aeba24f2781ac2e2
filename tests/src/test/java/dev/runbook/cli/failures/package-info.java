/** Compares what a failed run leaves on its hosts, and what {@code resume} makes of it, with Ansible. */
@NullMarked
package dev.runbook.cli.failures;

import org.jspecify.annotations.NullMarked;
