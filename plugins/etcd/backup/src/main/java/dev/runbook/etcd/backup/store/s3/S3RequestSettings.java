package dev.runbook.etcd.backup.store.s3;

import java.time.Duration;

/**
 * The timeouts, retry settings and part size for S3 requests.
 *
 * @param attempts the maximum number of attempts per request, with exponential back-off between them
 * @param readTimeout the longest wait for the next byte of a response
 * @param callTimeout the timeout for a request without data, including all attempts, and the longest time in which a
 *     transfer may make no progress
 * @param transferTimeout the timeout for a request that uploads a part, including all attempts
 * @param partSize the part size in bytes, which is also the largest size that is uploaded in a single request
 */
record S3RequestSettings(
        int attempts,
        Duration initialBackoff,
        Duration readTimeout,
        Duration callTimeout,
        Duration transferTimeout,
        int partSize) {
    static final S3RequestSettings DEFAULTS = new S3RequestSettings(
            6, Duration.ofMillis(250), Duration.ofSeconds(60), Duration.ofMinutes(2), Duration.ofMinutes(15), 16 << 20);
}
