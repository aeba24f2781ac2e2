/** Fixtures that the tests of the etcd plugin share. */
@NullMarked
package dev.runbook.etcd.cluster.testing;

import org.jspecify.annotations.NullMarked;
