package dev.runbook.cli.testing;

import static dev.runbook.LocalPorts.freePort;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Runs a real API server, controller manager and etcd on localhost, without nodes. {@code ./test} puts the binaries on
 * the PATH.
 */
public final class LocalKubernetes implements AutoCloseable {
    private final Path directory;
    private final String etcd = "http://127.0.0.1:" + freePort();
    private final int port = freePort();
    private final List<Process> processes = new ArrayList<>();

    public LocalKubernetes(Path directory) throws IOException {
        this.directory = Files.createDirectories(directory);
    }

    public void start(String... apiServerFlags) throws IOException {
        runShell("""
            openssl ecparam -name prime256v1 -genkey -noout -out accounts.key
            token=$(openssl rand -hex 16)
            echo "$token,admin,1,system:masters" >tokens
            kubectl config set-cluster test --server https://127.0.0.1:%d --certificate-authority "$PWD/apiserver.crt"
            kubectl config set-credentials admin --token "$token"
            kubectl config set-context test --cluster test --user admin
            kubectl config use-context test
            """.formatted(port));
        startServer(
                "etcd --listen-client-urls %1$s --advertise-client-urls %1$s --listen-peer-urls http://127.0.0.1:%2$d"
                        .formatted(etcd, freePort()));
        startServer("kube-apiserver --etcd-servers " + etcd + " --secure-port " + port
                + " --bind-address 127.0.0.1 --cert-dir . --advertise-address 192.0.2.1 --token-auth-file"
                + " tokens --service-account-issuer https://test --service-account-key-file accounts.key"
                + " --service-account-signing-key-file accounts.key"
                // Use loopback addresses for Services, so that calls to a webhook without a server fail immediately.
                + " --service-cluster-ip-range 127.77.0.0/16 --endpoint-reconciler-type none"
                + " --authorization-mode RBAC " + String.join(" ", apiServerFlags));
        runShell("until api /readyz; do sleep 1; done");
        startServer("kube-controller-manager --kubeconfig kubeconfig --leader-elect=false --secure-port 0"
                + " --pvclaimbinder-sync-period 1s --service-account-private-key-file accounts.key --root-ca-file"
                + " apiserver.crt --kube-api-qps 500 --kube-api-burst 500 --controllers *,-node-lifecycle-controller");
        // A controller creates this account, so the controllers are running once it exists.
        runShell("kubectl wait --for create serviceaccount/default --timeout 4m || { tail kube-*.log >&2; exit 1; }");
    }

    String url() {
        return "https://127.0.0.1:" + port;
    }

    public Path kubeconfig() {
        return directory.resolve("kubeconfig");
    }

    public Path saveSnapshot() throws IOException {
        runShell("etcdctl snapshot save snapshot.db");
        return directory.resolve("snapshot.db");
    }

    /**
     * Runs a shell script in which kubectl and etcdctl use this cluster, and returns its output. The function {@code api
     * PATH [CURL_OPTION]...} sends one request, for a fraction of the CPU time that kubectl needs to start.
     */
    public String runShell(String script) throws IOException {
        var api = """
            api() {
                path=$1; shift
                curl -fsS --noproxy '*' --cacert apiserver.crt --oauth2-bearer "$(cut -d, -f1 tokens)" "$@" "https://127.0.0.1:%d$path"
            }
            """.formatted(port);
        return new ClusterShell(
                        directory,
                        Map.of(
                                "KUBECONFIG",
                                kubeconfig().toString(),
                                "KUBECACHEDIR",
                                directory.resolve("kubectl-cache").toString(),
                                "ETCDCTL_ENDPOINTS",
                                etcd,
                                "ETCDCTL_COMMAND_TIMEOUT",
                                "2m"))
                .run(api + script);
    }

    private void startServer(String command) throws IOException {
        var arguments = List.of(command.split(" "));
        processes.add(new ProcessBuilder(arguments)
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(directory.resolve(arguments.getFirst() + ".log").toFile())
                .start());
    }

    @Override
    public void close() {
        processes.forEach(process -> process.destroyForcibly().onExit().join());
    }
}
