package dev.runbook.etcd.core.client;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Optional;

/** Initializes gRPC and TLS in the background, so that the first request to a member does not wait for that work. */
public final class MemberClientWarmUp {
    private MemberClientWarmUp() {}

    /** Opens no connection, because a channel connects on its first call. */
    public static void start() {
        Thread.ofPlatform().daemon().name("etcd-client-start").start(() -> {
            var address = new InetSocketAddress(InetAddress.getLoopbackAddress(), 1);
            try {
                GrpcChannelFactory.open(address, Optional.of(new TlsMaterial(List.of(), Optional.empty())), "localhost")
                        .close();
            } catch (EtcdClientException e) {
                throw new IllegalStateException("cannot create a TLS context without certificates", e);
            }
        });
    }
}
