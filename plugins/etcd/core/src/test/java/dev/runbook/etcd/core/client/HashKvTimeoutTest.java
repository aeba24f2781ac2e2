package dev.runbook.etcd.core.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.etcd.jetcd.api.HashKVRequest;
import io.etcd.jetcd.api.HashKVResponse;
import io.etcd.jetcd.api.MaintenanceGrpc;
import io.etcd.jetcd.api.StatusRequest;
import io.etcd.jetcd.api.StatusResponse;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Verifies that the HashKV timeout grows with the database size, because HashKV reads the whole database. */
class HashKvTimeoutTest {
    private static final long TWO_GIGABYTES = 2_000_000_000;

    /** A fake member with a large database and a slow disk. */
    private static final class SlowMember extends MaintenanceGrpc.MaintenanceImplBase {
        @Override
        public void status(StatusRequest request, StreamObserver<StatusResponse> responseObserver) {
            responseObserver.onNext(
                    StatusResponse.newBuilder().setDbSize(TWO_GIGABYTES).build());
            responseObserver.onCompleted();
        }

        @Override
        public void hashKV(HashKVRequest request, StreamObserver<HashKVResponse> responseObserver) {
            try {
                Thread.sleep(11_000);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
            responseObserver.onNext(HashKVResponse.newBuilder().setHash(7).build());
            responseObserver.onCompleted();
        }
    }

    @Test
    void extendsTimeoutForLargeDatabase() throws Exception {
        var server = NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
                .addService(new SlowMember())
                .build()
                .start();
        var address = new InetSocketAddress(InetAddress.getLoopbackAddress(), server.getPort());
        try (var reader = ReadOnlyEtcdClient.open(address, Optional.empty(), "etcd1:2379", Duration.ofSeconds(10))) {
            assertThat(reader.hashKv(12).hash()).isEqualTo(7);
        } finally {
            server.shutdownNow();
        }
    }
}
