package dev.runbook.fleet;

import dev.runbook.fleet.TestNodeSpec.NodeFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.testcontainers.utility.MountableFile;

/**
 * An external etcd cluster that runs under systemd as Debian packages it, with {@code etcd.service} and its settings in
 * {@code /etc/default/etcd}.
 *
 * @param isResettable whether the hosts save their initial state for {@link HostReset}
 */
record ExternalEtcdTopology(DebianSuite suite, CertificateAuthority etcdCa, boolean isResettable)
        implements ControlPlaneTopology {
    private static final String PKI = "/etc/etcd/pki";

    @Override
    public String ensureImage(Consumer<String> progress) {
        return TestClusterImages.ensureExternalEtcdImage(suite, progress);
    }

    @Override
    public NodeContainer.ContainerPrivileges privileges() {
        return NodeContainer.ContainerPrivileges.SYSTEMD;
    }

    @Override
    public List<TestNodeSpec> configureNodeSpecs(List<TestNodeSpec> plans, String fleetId) {
        String cluster = plans.stream()
                .map(plan -> "%s=https://%s:2380".formatted(plan.name(), plan.address()))
                .collect(Collectors.joining(","));
        return plans.stream()
                .map(ExternalEtcdTopology::replaceBinariesIfRequested)
                .map(TestNodeSpec::withoutUnusedGenerators)
                .map(plan -> plan.withAdditionalSetup(buildNodeFiles(plan, cluster, "etcd-" + fleetId), """
                    chown -R etcd:etcd /etc/etcd
                    systemctl enable -q etcd.service
                    """))
                .map(plan -> isResettable ? HostReset.install(plan) : plan)
                .toList();
    }

    /** Installs the binaries from the directory in {@code FLEET_ETCD_BINARIES}, such as an unpacked official release. */
    private static TestNodeSpec replaceBinariesIfRequested(TestNodeSpec plan) {
        String directory = System.getenv().getOrDefault("FLEET_ETCD_BINARIES", "");
        if (directory.isEmpty()) {
            return plan;
        }
        Map<String, NodeFile> files = new LinkedHashMap<>();
        for (String name : List.of("etcd", "etcdctl", "etcdutl")) {
            Path binary = Path.of(directory, name);
            if (!binary.isAbsolute() || !Files.isRegularFile(binary)) {
                throw new TestClusterException(
                        "FLEET_ETCD_BINARIES must be the absolute path of a directory that contains"
                                + " etcd, etcdctl and etcdutl, but is " + directory);
            }
            files.put("/usr/bin/" + name, new NodeFile(MountableFile.forHostPath(binary, 0755)));
        }
        return plan.withAdditionalSetup(files, "");
    }

    private Map<String, NodeFile> buildNodeFiles(TestNodeSpec plan, String cluster, String token) {
        List<String> addresses = List.of(plan.address(), "127.0.0.1");
        Map<String, NodeFile> files = new LinkedHashMap<>();
        files.put("/etc/default/etcd", new NodeFile(renderEnvironmentFile(plan, cluster, token), 0644));
        files.put(PKI + "/ca.crt", new NodeFile(etcdCa.caCertificateAndKey().certificate(), 0644));
        for (String role : List.of("server", "peer")) {
            addCertificateFiles(
                    files,
                    role,
                    etcdCa.issueCertificate("CN=" + plan.name(), List.of(plan.name(), "localhost"), addresses));
        }
        addCertificateFiles(
                files, "healthcheck-client", etcdCa.issueCertificate("CN=healthcheck-client", List.of(), List.of()));
        return files;
    }

    private static void addCertificateFiles(
            Map<String, NodeFile> files, String role, CertificateAuthority.CertificateAndKey issued) {
        files.put(PKI + "/" + role + ".crt", new NodeFile(issued.certificate(), 0644));
        files.put(PKI + "/" + role + ".key", new NodeFile(issued.key(), 0600));
    }

    private static String renderEnvironmentFile(TestNodeSpec plan, String cluster, String token) {
        return """
            ETCD_NAME=%1$s
            ETCD_DATA_DIR=/var/lib/etcd/default
            ETCD_LISTEN_PEER_URLS=https://%2$s:2380
            ETCD_LISTEN_CLIENT_URLS=https://127.0.0.1:2379,https://%2$s:2379
            ETCD_INITIAL_ADVERTISE_PEER_URLS=https://%2$s:2380
            ETCD_ADVERTISE_CLIENT_URLS=https://%2$s:2379
            ETCD_INITIAL_CLUSTER=%3$s
            ETCD_INITIAL_CLUSTER_STATE=new
            ETCD_INITIAL_CLUSTER_TOKEN=%4$s
            ETCD_CERT_FILE=%5$s/server.crt
            ETCD_KEY_FILE=%5$s/server.key
            ETCD_TRUSTED_CA_FILE=%5$s/ca.crt
            ETCD_CLIENT_CERT_AUTH=true
            ETCD_PEER_CERT_FILE=%5$s/peer.crt
            ETCD_PEER_KEY_FILE=%5$s/peer.key
            ETCD_PEER_TRUSTED_CA_FILE=%5$s/ca.crt
            ETCD_PEER_CLIENT_CERT_AUTH=true
            """.formatted(plan.name(), plan.address(), cluster, token, PKI);
    }

    @Override
    public void start(List<TestClusterNode> nodes, List<TestClusterNode> workers, Consumer<String> progress) {
        // systemd starts etcd.service at boot.
        awaitHealthy(nodes, Duration.ofMinutes(2));
    }

    @Override
    public void awaitHealthy(List<TestClusterNode> nodes, Duration limit) {
        Poller.pollUntil(
                "healthy etcd members",
                limit,
                () -> nodes.stream()
                        .map(this::checkHealth)
                        .filter(problem -> !problem.isEmpty())
                        .findFirst()
                        .orElse(""));
    }

    private String checkHealth(TestClusterNode node) {
        ExecResult health = runEtcdctl(node, "endpoint", "health", TestCluster.FAIL_FAST);
        return health.succeeded() ? "" : node.name() + ": " + health.stdout() + health.stderr();
    }

    @Override
    public ExecResult runEtcdctl(TestClusterNode node, String... arguments) {
        String command = ShellQuoting.quote(Stream.concat(
                        Stream.of(
                                "env",
                                "ETCDCTL_API=3",
                                "etcdctl",
                                "--endpoints=https://127.0.0.1:2379",
                                "--cacert=" + PKI + "/ca.crt",
                                "--cert=" + PKI + "/healthcheck-client.crt",
                                "--key=" + PKI + "/healthcheck-client.key",
                                ETCDCTL_TIMEOUT),
                        Stream.of(arguments))
                .toList());
        // The process timeout must exceed any --command-timeout value that the caller passes to etcdctl.
        return node.exec(Duration.ofMinutes(6), command);
    }

    @Override
    public boolean hasApiServers() {
        return false;
    }

    @Override
    public Map<String, String> collectClientCredentials(TestClusterNode first) {
        CertificateAuthority.CertificateAndKey client = etcdCa.issueCertificate("CN=runbook", List.of(), List.of());
        return Map.of(
                "etcd-ca.crt", etcdCa.caCertificateAndKey().certificate(),
                "etcd-ca.key", etcdCa.caCertificateAndKey().key(),
                "etcd-client.crt", client.certificate(),
                "etcd-client.key", client.key());
    }
}
