package dev.runbook.etcd.core.client;

import io.etcd.jetcd.api.SnapshotRequest;
import io.etcd.jetcd.api.SnapshotResponse;
import io.grpc.Status;
import io.grpc.stub.ClientCallStreamObserver;
import io.grpc.stub.ClientResponseObserver;
import java.time.Duration;
import java.util.NoSuchElementException;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Iterates over the gRPC messages of a snapshot stream. Only the first message is requested until
 * {@link #startPrefetching} is called. A blocking stub would request one message at a time, which causes a thread
 * switch for every 32 KiB.
 */
final class SnapshotResponseIterator implements ClientResponseObserver<SnapshotRequest, SnapshotResponse> {
    /**
     * The number of snapshot messages to prefetch. They total 4 MiB, because etcd sends 32 KiB per message
     * (server/etcdserver/api/v3rpc/maintenance.go).
     */
    private static final int PREFETCH_MESSAGES = 128;

    private sealed interface StreamEvent {
        record MessageEvent(SnapshotResponse content) implements StreamEvent {}

        record EndOfStream(@Nullable Throwable failure) implements StreamEvent {}
    }

    private final Duration stallLimit;
    private final BlockingQueue<StreamEvent> events = new LinkedBlockingQueue<>();
    private @Nullable ClientCallStreamObserver<SnapshotRequest> call;
    private @Nullable StreamEvent next;
    private int used;

    /** Creates an iterator that waits at most {@code stallLimit} for each message. */
    SnapshotResponseIterator(Duration stallLimit) {
        this.stallLimit = stallLimit;
    }

    @Override
    public void beforeStart(ClientCallStreamObserver<SnapshotRequest> startedCall) {
        call = startedCall;
        startedCall.disableAutoRequestWithInitial(1);
    }

    void startPrefetching() {
        requestMoreMessages(PREFETCH_MESSAGES);
        used = 0;
    }

    private void requestMoreMessages(int messages) {
        if (call != null) {
            call.request(messages);
        }
    }

    @Override
    public void onNext(SnapshotResponse message) {
        events.add(new StreamEvent.MessageEvent(message));
    }

    @Override
    public void onError(Throwable failure) {
        events.add(new StreamEvent.EndOfStream(failure));
    }

    @Override
    public void onCompleted() {
        events.add(new StreamEvent.EndOfStream(null));
    }

    boolean hasNext() throws EtcdClientException {
        if (next == null) {
            next = takeNextEvent();
        }
        return switch (next) {
            case StreamEvent.MessageEvent _ -> true;
            case StreamEvent.EndOfStream(var failure)
            when failure != null -> throw Status.fromThrowable(failure).asRuntimeException();
            case StreamEvent.EndOfStream _ -> false;
        };
    }

    SnapshotResponse next() throws EtcdClientException {
        if (hasNext() && next instanceof StreamEvent.MessageEvent(var content)) {
            next = null;
            return content;
        }
        throw new NoSuchElementException("cannot read more data, because the snapshot download has already ended");
    }

    private StreamEvent takeNextEvent() throws EtcdClientException {
        // Request snapshot messages in batches of half the prefetch limit, because each request wakes the connection's
        // thread.
        if (used == PREFETCH_MESSAGES / 2) {
            requestMoreMessages(used);
            used = 0;
        }
        used++;
        try {
            var event = events.poll(stallLimit.toMillis(), TimeUnit.MILLISECONDS);
            if (event == null) {
                throw newFailure("the member sent no data for " + stallLimit.toSeconds()
                        + " s; check its disk and its log, then try again");
            }
            return event;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw newFailure("cancelled");
        }
    }

    private static EtcdClientException newFailure(String detail) {
        return new EtcdClientException(new EtcdClientException.SnapshotDownloadFailureReason(detail));
    }
}
