/** Step types that add, promote and remove etcd members, and that transfer leadership. */
@NullMarked
package dev.runbook.etcd.operations.members;

import org.jspecify.annotations.NullMarked;
