package dev.runbook.etcd.core.client;

import io.grpc.ManagedChannel;
import io.grpc.netty.NegotiationType;
import io.grpc.netty.NettyChannelBuilder;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.handler.codec.http2.Http2SecurityUtil;
import io.netty.handler.ssl.ApplicationProtocolConfig;
import io.netty.handler.ssl.ApplicationProtocolNames;
import io.netty.handler.ssl.JdkSslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import io.netty.handler.ssl.SupportedCipherSuiteFilter;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.net.InetSocketAddress;
import java.security.cert.X509Certificate;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.logging.Level;
import java.util.logging.Logger;
import javax.net.ssl.SSLException;

/** Opens gRPC channels to an etcd member. */
final class GrpcChannelFactory {
    /** The maximum gRPC message size in bytes. It fits a page of keys or the largest value that etcd accepts. */
    private static final int MAX_MESSAGE = 64 << 20;

    /** The fixed HTTP/2 flow-control window in bytes, which allows 50 MB/s at a latency of 40 ms. */
    static final int FLOW_CONTROL_WINDOW = 2 << 20;

    /**
     * The gRPC logger. It is turned off unless a log level is already set, because every call reports its own errors.
     * This field keeps a strong reference, because the JDK would otherwise garbage-collect the logger and lose its
     * level.
     */
    private static final Logger GRPC_LOGGER = Logger.getLogger("io.grpc");

    /**
     * The ALPN settings, which equal gRPC's defaults. They are set explicitly to speed up connections, because gRPC
     * would otherwise probe the JDK for ALPN support and load all trusted CAs.
     */
    private static final ApplicationProtocolConfig HTTP2 = new ApplicationProtocolConfig(
            ApplicationProtocolConfig.Protocol.ALPN,
            ApplicationProtocolConfig.SelectorFailureBehavior.NO_ADVERTISE,
            ApplicationProtocolConfig.SelectedListenerFailureBehavior.ACCEPT,
            ApplicationProtocolNames.HTTP_2);

    static {
        if (GRPC_LOGGER.getLevel() == null) {
            GRPC_LOGGER.setLevel(Level.SEVERE);
        }
    }

    private GrpcChannelFactory() {}

    /**
     * A gRPC channel with its own event loop thread, which stops when the channel is closed. gRPC's shared threads keep
     * running for a second, and an exiting JVM waits 0.3 s for a thread that is blocked on the network.
     */
    record ChannelHandle(ManagedChannel channel, EventLoopGroup thread) implements AutoCloseable {
        @Override
        public void close() {
            channel.shutdownNow();
            var _ = thread.shutdownGracefully(0, 1, TimeUnit.SECONDS);
        }
    }

    static ChannelHandle open(InetSocketAddress address, Optional<TlsMaterial> tls, String authority)
            throws EtcdClientException {
        var context = tls.isEmpty() ? null : createSslContext(tls.get());
        var thread =
                new MultiThreadIoEventLoopGroup(1, new DefaultThreadFactory("etcd", true), NioIoHandler.newFactory());
        // Connect by address instead of by name, so that no DNS lookup, load balancer or proxy is involved.
        NettyChannelBuilder builder = NettyChannelBuilder.forAddress(address)
                .overrideAuthority(authority)
                .channelType(NioSocketChannel.class)
                .eventLoopGroup(thread)
                .disableRetry()
                .intercept(new CallLogger())
                .keepAliveTime(30, TimeUnit.SECONDS)
                .keepAliveTimeout(10, TimeUnit.SECONDS)
                .maxInboundMessageSize(MAX_MESSAGE)
                .flowControlWindow(FLOW_CONTROL_WINDOW)
                .directExecutor();
        if (context == null) {
            builder.negotiationType(NegotiationType.PLAINTEXT);
        } else {
            builder.negotiationType(NegotiationType.TLS).sslContext(context);
        }
        return new ChannelHandle(builder.build(), thread);
    }

    /** Creates a TLS context that uses only the given certificates. */
    static JdkSslContext createSslContext(TlsMaterial tls) throws EtcdClientException {
        try {
            SslContextBuilder context = SslContextBuilder.forClient()
                    .sslProvider(SslProvider.JDK)
                    .ciphers(Http2SecurityUtil.CIPHERS, SupportedCipherSuiteFilter.INSTANCE)
                    .applicationProtocolConfig(HTTP2)
                    .trustManager(tls.caCertificates().toArray(X509Certificate[]::new));
            tls.identity().ifPresent(identity -> context.keyManager(new SingleIdentityKeyManager(identity)));
            return (JdkSslContext) context.build();
        } catch (SSLException | IllegalArgumentException unusable) {
            throw new EtcdClientException(new EtcdClientException.InvalidTlsConfigReason(
                    "the client certificate or key is invalid: " + String.valueOf(unusable.getMessage())));
        }
    }
}
