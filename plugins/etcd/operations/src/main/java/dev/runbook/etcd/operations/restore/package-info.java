/** Step types that restore a snapshot, switch to the restored data, and salvage a database after quorum is lost. */
@NullMarked
package dev.runbook.etcd.operations.restore;

import org.jspecify.annotations.NullMarked;
