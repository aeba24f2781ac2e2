/** Tests the TLS connections that a member or an API server opens after a start, with the files that are on disk. */
@NullMarked
package dev.runbook.etcd.cluster.handshake;

import org.jspecify.annotations.NullMarked;
