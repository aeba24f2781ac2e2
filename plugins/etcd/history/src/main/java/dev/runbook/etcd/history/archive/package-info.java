/** Lists and reads the archives that the runbook {@code continuous-backup} keeps on the hosts of the members. */
@NullMarked
package dev.runbook.etcd.history.archive;

import org.jspecify.annotations.NullMarked;
