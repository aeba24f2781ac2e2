package dev.runbook.etcd.core.client;

import com.google.common.base.Stopwatch;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.ForwardingClientCallListener.SimpleForwardingClientCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Logs the method, status and duration of each gRPC call. Messages and headers can contain secrets, and are left out. */
final class CallLogger implements ClientInterceptor {
    private static final Logger LOG = LoggerFactory.getLogger(CallLogger.class);

    @Override
    public <Q, R> ClientCall<Q, R> interceptCall(MethodDescriptor<Q, R> method, CallOptions options, Channel channel) {
        var watch = Stopwatch.createStarted();
        return new SimpleForwardingClientCall<>(channel.newCall(method, options)) {
            @Override
            public void start(Listener<R> listener, Metadata headers) {
                var logging = new SimpleForwardingClientCallListener<R>(listener) {
                    @Override
                    public void onClose(Status status, Metadata trailers) {
                        LOG.atDebug()
                                .setCause(status.isOk() ? null : status.asException())
                                .log(
                                        "{}: {} ended with {} in {} ms",
                                        channel.authority(),
                                        method.getFullMethodName(),
                                        status.getCode(),
                                        watch.elapsed().toMillis());
                        super.onClose(status, trailers);
                    }
                };
                super.start(logging, headers);
            }
        };
    }
}
