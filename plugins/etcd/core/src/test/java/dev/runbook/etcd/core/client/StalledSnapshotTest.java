package dev.runbook.etcd.core.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.MaintenanceGrpc;
import io.etcd.jetcd.api.SnapshotRequest;
import io.etcd.jetcd.api.SnapshotResponse;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests a member that answers keep-alive pings, but stops sending its snapshot. */
@Timeout(120)
class StalledSnapshotTest {
    private static final Duration NEVER = Duration.ofHours(1);

    private static final class StalledMember extends MaintenanceGrpc.MaintenanceImplBase {
        @Override
        public void snapshot(SnapshotRequest request, StreamObserver<SnapshotResponse> responseObserver) {
            responseObserver.onNext(SnapshotResponse.newBuilder()
                    .setBlob(ByteString.copyFrom(new byte[4096]))
                    .setRemainingBytes(4096)
                    .build());
        }
    }

    @Test
    void failsWhenMemberStopsSending() {
        assertThatThrownBy(() -> download(Duration.ofMillis(200), (_, _) -> {}))
                .hasMessageContaining("the member sent no data for 1 s");
    }

    @Test
    void endsWhenInterrupted() {
        assertThatThrownBy(
                        () -> download(NEVER, (_, _) -> Thread.currentThread().interrupt()))
                .hasMessageContaining("cancelled");
        assertThat(Thread.interrupted()).isTrue();
    }

    private static void download(Duration callTimeout, SnapshotProgressListener progress) throws Exception {
        var server = NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
                .addService(new StalledMember())
                .build()
                .start();
        var address = new InetSocketAddress(InetAddress.getLoopbackAddress(), server.getPort());
        try (var client = ReadOnlyEtcdClient.open(address, Optional.empty(), "etcd1:2379", callTimeout)) {
            client.streamSnapshot(DatabaseFile.UNREACHABLE, NEVER, OutputStream.nullOutputStream(), progress);
        } finally {
            server.shutdownNow();
        }
    }
}
