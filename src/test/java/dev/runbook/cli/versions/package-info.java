/**
 * End-to-end tests on every etcd version that the node images provide.
 *
 * <p>May depend on the CLI and the fleet, like the other end-to-end tests.
 */
@NullMarked
package dev.runbook.cli.versions;

import org.jspecify.annotations.NullMarked;
