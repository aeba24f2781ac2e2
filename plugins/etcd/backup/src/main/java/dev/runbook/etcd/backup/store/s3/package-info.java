/** A store in an S3 bucket, on AWS or an S3-compatible server. */
@NullMarked
package dev.runbook.etcd.backup.store.s3;

import org.jspecify.annotations.NullMarked;
