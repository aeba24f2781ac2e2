package dev.runbook.etcd.core.client;

import com.google.protobuf.ByteString;
import dev.runbook.LocalBinaries;
import dev.runbook.LocalPorts;
import dev.runbook.etcd.core.identity.InitialCluster;
import io.etcd.jetcd.api.KVGrpc;
import io.etcd.jetcd.api.PutRequest;
import io.etcd.jetcd.api.RequestOp;
import io.etcd.jetcd.api.TxnRequest;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/** A real etcd process on the loopback interface, with its data in a test directory. Closing it stops the process. */
public final class LocalEtcd implements AutoCloseable {

    public final Path directory;
    public final int clientPort;
    public final String peerUrl;
    private final Process process;

    private LocalEtcd(Path directory, int clientPort, String peerUrl, Process process) {
        this.directory = directory;
        this.clientPort = clientPort;
        this.peerUrl = peerUrl;
        this.process = process;
    }

    /** Sends a signal, such as STOP, to the etcd process. */
    public void signal(String name) throws IOException, InterruptedException {
        LocalBinaries.run(directory, "kill", "-" + name, Long.toString(process.pid()));
    }

    /** Starts a single-member cluster. */
    public static LocalEtcd start(Path directory, String dataDir, String peerUrl, String token, String... extraFlags)
            throws IOException {
        return start(directory, "m1", dataDir, Map.of("m1", peerUrl), token, extraFlags);
    }

    /** Starts one member of a cluster. */
    public static LocalEtcd start(
            Path directory, String name, String dataDir, Map<String, String> peers, String token, String... extraFlags)
            throws IOException {
        return start(Path.of("etcd"), directory, name, dataDir, peers, token, extraFlags);
    }

    /** Starts one member of a cluster with the given etcd binary. */
    public static LocalEtcd start(
            Path binary,
            Path directory,
            String name,
            String dataDir,
            Map<String, String> peers,
            String token,
            String... extraFlags)
            throws IOException {
        int port = LocalPorts.freePort();
        String scheme = extraFlags.length > 0 && extraFlags[0].startsWith("--cert-file") ? "https" : "http";
        String client = scheme + "://127.0.0.1:" + port;
        String peerUrl = peers.getOrDefault(name, "");
        List<String> command = new ArrayList<>(List.of(binary.toString(), "--name=" + name, "--data-dir=" + dataDir));
        command.add("--listen-client-urls=" + client);
        command.add("--advertise-client-urls=" + client);
        command.add("--listen-peer-urls=" + peerUrl);
        command.add("--initial-advertise-peer-urls=" + peerUrl);
        command.add("--initial-cluster=" + InitialCluster.of(peers));
        command.add("--initial-cluster-token=" + token);
        command.addAll(List.of(extraFlags));
        Process process = new ProcessBuilder(command)
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(directory.resolve(name + ".log").toFile())
                .start();
        return new LocalEtcd(directory, port, peerUrl, process);
    }

    public static String newPeerUrl() throws IOException {
        return "http://127.0.0.1:" + LocalPorts.freePort();
    }

    InetSocketAddress address() {
        return new InetSocketAddress(InetAddress.getLoopbackAddress(), clientPort);
    }

    ReadOnlyEtcdClient reader() throws EtcdClientException {
        return ReadOnlyEtcdClient.open(address(), Optional.empty(), "127.0.0.1", Duration.ofSeconds(20));
    }

    public LocalEtcd awaitReady() throws EtcdClientException, InterruptedException {
        Instant end = Instant.now().plusSeconds(60);
        while (true) {
            try (ReadOnlyEtcdClient reader = reader()) {
                if (reader.getStatus().leader().isPresent()) {
                    return this;
                }
            } catch (EtcdClientException notYet) {
                if (Instant.now().isAfter(end)) {
                    throw notYet;
                }
            }
            Thread.sleep(50);
        }
    }

    /**
     * Appends one entry for each value to the log, and changes no key. The requests run concurrently, and use gRPC
     * because the JSON gateway would take several times the CPU time.
     */
    public void fillLog(List<byte[]> values) throws EtcdClientException, InterruptedException, ExecutionException {
        try (var connection = GrpcChannelFactory.open(address(), Optional.empty(), "127.0.0.1")) {
            var store = KVGrpc.newFutureStub(connection.channel()).withDeadlineAfter(1, TimeUnit.MINUTES);
            var responses = new ArrayList<Future<?>>();
            for (var value : values) {
                var put = PutRequest.newBuilder()
                        .setKey(ByteString.copyFromUtf8("unused"))
                        .setValue(ByteString.copyFrom(value));
                // A transaction without comparisons never takes its failure branch.
                responses.add(store.txn(TxnRequest.newBuilder()
                        .addFailure(RequestOp.newBuilder().setRequestPut(put))
                        .build()));
            }
            for (var response : responses) {
                response.get();
            }
        }
    }

    /** Runs etcdctl against this member and returns the output. */
    public String etcdctl(String... arguments) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(
                List.of("etcdctl", "--command-timeout=60s", "--endpoints=http://127.0.0.1:" + clientPort));
        command.addAll(List.of(arguments));
        return LocalBinaries.run(directory, command);
    }

    public void kill() {
        process.destroyForcibly().onExit().join();
    }

    @Override
    public void close() {
        kill();
    }
}
