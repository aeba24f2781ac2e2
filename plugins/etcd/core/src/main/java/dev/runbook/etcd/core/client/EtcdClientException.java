package dev.runbook.etcd.core.client;

import java.time.Duration;
import java.util.Locale;

/** Thrown when a request to an etcd member fails. The message is a single line that is shown to the user. */
public final class EtcdClientException extends Exception {
    private final transient FailureReason reason;

    public EtcdClientException(FailureReason reason) {
        super(describe(reason));
        this.reason = reason;
    }

    public FailureReason reason() {
        return reason;
    }

    private static String describe(FailureReason reason) {
        return switch (reason) {
            case ConnectionFailureReason(var address, var detail) ->
                "etcd at " + address + " is unreachable: " + detail;
            case TlsHandshakeFailureReason(var address, var detail) ->
                "TLS to etcd at " + address + " failed: " + detail;
            case InvalidTlsConfigReason(var detail) -> detail;
            case PermissionDeniedReason(var detail) -> "etcd denies access: " + detail;
            case QuorumLossReason(var detail) -> "etcd has no quorum: " + detail;
            case RequestTimeoutReason(var address, var waited) ->
                "etcd at " + address + " did not respond within "
                        + String.format(Locale.ROOT, "%.1f", waited.toMillis() / 1000.0) + " s";
            case CompactedRevisionReason(var revision) -> "revision " + revision + " has been compacted";
            case FutureRevisionReason(var revision) -> "etcd has not reached revision " + revision;
            case SnapshotDownloadFailureReason(var detail) -> "the etcd snapshot was not saved: " + detail;
            case ServerErrorReason(var code, var detail) -> "etcd returned " + code + ": " + detail;
        };
    }

    public sealed interface FailureReason {}

    /** No process listens at the address, or the connection was lost. */
    public record ConnectionFailureReason(String address, String detail) implements FailureReason {}

    /** The client or the server rejected the other's certificate. */
    public record TlsHandshakeFailureReason(String address, String detail) implements FailureReason {}

    public record InvalidTlsConfigReason(String detail) implements FailureReason {}

    public record PermissionDeniedReason(String detail) implements FailureReason {}

    /** The member is running, but the cluster has no quorum. */
    public record QuorumLossReason(String detail) implements FailureReason {}

    /**
     * The request timed out. Typical causes are lost quorum, a slow disk, a hung process or a network failure.
     *
     * @param waited the actual duration of the request, which is shorter than the deadline if the member itself
     *     reported the timeout
     */
    public record RequestTimeoutReason(String address, Duration waited) implements FailureReason {}

    public record CompactedRevisionReason(long revision) implements FailureReason {}

    public record FutureRevisionReason(long revision) implements FailureReason {}

    /** The downloaded snapshot is truncated or corrupt, or could not be written. */
    public record SnapshotDownloadFailureReason(String detail) implements FailureReason {}

    public record ServerErrorReason(String code, String detail) implements FailureReason {}
}
