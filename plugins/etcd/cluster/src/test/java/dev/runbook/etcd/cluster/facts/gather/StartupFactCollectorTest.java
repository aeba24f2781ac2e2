package dev.runbook.etcd.cluster.facts.gather;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.LocalBinaries;
import dev.runbook.api.action.HostQuery;
import dev.runbook.api.action.ProbeResult;
import dev.runbook.api.facts.SystemdUnitFacts;
import dev.runbook.api.model.HostQueryResult;
import dev.runbook.api.model.PathAttributes;
import dev.runbook.engine.formats.ssh.HostConnectionConfig.PrivilegeEscalation;
import dev.runbook.engine.runtime.facts.FileFacts;
import dev.runbook.engine.transport.Node;
import dev.runbook.engine.transport.local.LocalTransport;
import dev.runbook.engine.transport.shell.RemoteShellNode;
import dev.runbook.engine.transport.shell.script.ShellSettings;
import dev.runbook.etcd.cluster.client.UnreachableMemberDialer;
import dev.runbook.etcd.cluster.containers.KubeletSettingsQuery;
import dev.runbook.etcd.cluster.containers.StartupRequirementsProbe;
import dev.runbook.etcd.cluster.facts.ManifestDirectory;
import dev.runbook.etcd.cluster.facts.StartupPrerequisite;
import dev.runbook.etcd.cluster.model.StartupRequirement;
import dev.runbook.etcd.cluster.prerequisites.PrerequisiteCollector;
import dev.runbook.etcd.core.client.TestPki;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the startup prerequisites of a pod and a unit against the local file system. */
@Timeout(60)
class StartupFactCollectorTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    /** A fake crictl that behaves like containerd, which lists all images regardless of the requested name. */
    private static final String CRICTL = """
        case "$*" in
            *" images"*) printf '%s\n' 'IMAGE TAG IMAGE-ID SIZE' 'registry.example/pause 3.10 1 1MB' ;;
            *" inspecti registry.example/etcd:3.5") echo '{"status": {}}' ;;
            *) echo "no such image \"$4\" present" >&2; exit 1 ;;
        esac
        """;

    @TempDir
    private Path directory;

    private Node node;
    private Path pki;

    @BeforeEach
    void open() throws Exception {
        LocalBinaries.require("openssl");
        pki = Files.createDirectory(directory.resolve("pki"));
        TestPki.create(pki);
        Files.writeString(directory.resolve("controller.conf"), "users:\n- user:\n    client-key: /pki/client.key\n");
        installScript("crictl", CRICTL);
        installScript("nice", "exit 0");
        node = new RemoteShellNode(
                "cp1",
                "root",
                new PrivilegeEscalation.NoPrivilegeEscalation(),
                LocalTransport::new,
                ShellSettings.forDirectory(directory + "/state", directory.toString()),
                UnreachableMemberDialer.INSTANCE);
    }

    @AfterEach
    void close() {
        node.close();
    }

    private void installScript(String name, String script) throws IOException {
        Files.writeString(directory.resolve(name), "#!/bin/sh\n" + script);
        Files.setPosixFilePermissions(directory.resolve(name), PosixFilePermissions.fromString("rwxr-xr-x"));
    }

    /** Returns an etcd static pod manifest in which volumes have different paths in the container and on the host. */
    private ManifestDirectory etcdManifest(String image) {
        var text = """
            apiVersion: v1
            kind: Pod
            spec:
              containers:
              - name: etcd
                image: %1$s
                command: [etcd, --cert-file=/pki/server.crt, --key-file, /pki/server.key, --data-dir=/data,
                  --authorization-kubeconfig=/etc/controller.conf, --log-file=/var/log/none, --in-image-file=/in/image]
                volumeMounts:
                - {name: pki, mountPath: /pki/}
                - {name: conf, mountPath: /etc/controller.conf}
              volumes:
              - {name: pki, hostPath: {path: %2$s/pki, type: Directory}}
              - {name: conf, hostPath: {path: %2$s/controller.conf, type: FileOrCreate}}
              - {name: made, hostPath: {path: %2$s/none, type: DirectoryOrCreate}}
              - {name: unchecked, hostPath: {path: %2$s/nothing}}
              - {name: socket, hostPath: {path: %2$s/socket, type: Socket}}
            ---
            """.formatted(image, directory);
        var file = new FileFacts("/manifests/etcd.yaml", text, new PathAttributes("0600", 0, 0));
        return new ManifestDirectory("/manifests", List.of(file), List.of(), Optional.empty());
    }

    private SortedMap<String, String> findMissing(Optional<ManifestDirectory> pods, SystemdUnitFacts... units)
            throws Exception {
        var byName = new TreeMap<String, SystemdUnitFacts>();
        List.of(units).forEach(unit -> byName.put(unit.unit(), unit));
        var lacking = new TreeMap<String, String>();
        for (var found : StartupFactCollector.collectStartupFacts(node, pods, byName, Optional.empty())
                .needs()) {
            found.unmetReason()
                    .ifPresent(why -> lacking.put(
                            found.requirement().component() + " "
                                    + found.requirement().describe().replace(directory + "/", ""),
                            why.replace(directory + "/", "")));
        }
        return lacking;
    }

    @Test
    void reportsMissingPodVolumesFilesKeysAndImage() throws Exception {
        var pod = Optional.of(etcdManifest("registry.example/etcd:3.5"));
        assertThat(findMissing(pod)).isEqualTo(Map.of("etcd socket", "the path does not exist"));

        Files.move(pki.resolve("server.key"), pki.resolve("aside"));
        Files.delete(pki.resolve("client.key"));
        assertThat(findMissing(Optional.of(etcdManifest("registry.example/etcd:3.6"))))
                .isEqualTo(Map.of(
                        "etcd socket", "the path does not exist",
                        "etcd pki/server.key", "the path does not exist",
                        "etcd pki/client.key", "the path does not exist",
                        "etcd image registry.example/etcd:3.6", "the image is not present in the container runtime"));

        Files.move(pki.resolve("ca.key"), pki.resolve("server.key"));
        Files.createSymbolicLink(pki.resolve("client.key"), Path.of("gone"));
        Files.write(pki.resolve("server.crt"), new byte[0]);
        assertThat(findMissing(pod))
                .containsEntry("etcd pki/client.key", "the path is a dangling symbolic link")
                .containsEntry("etcd pki/server.crt", "the file is empty");
    }

    @Test
    void reportsKeyThatDoesNotMatchCertificate() throws Exception {
        Files.copy(pki.resolve("ca.crt"), pki.resolve("server.crt"), java.nio.file.StandardCopyOption.REPLACE_EXISTING);
        assertThat(findMissing(Optional.of(etcdManifest("registry.example/etcd:3.5"))))
                .containsEntry("etcd pki/server.key", "the key does not match the certificate (pki/server.crt)");
    }

    @Test
    void reportsMissingPrerequisitesOfSystemdUnit() throws Exception {
        var environment = Files.writeString(directory.resolve("env"), "ARGS='--client-ca-file=/none/ca.crt --v=2'\n");
        var unit = new SystemdUnitFacts(
                "kube-apiserver.service",
                Map.of(
                        "ActiveState", "active",
                        "FragmentPath", directory + "/kube-apiserver.service",
                        "EnvironmentFiles",
                                environment + " (ignore_errors=no)\n/none/env (ignore_errors=no)\n"
                                        + "/none/optional (ignore_errors=yes)",
                        "ExecStart",
                                "{ path=" + directory + "/nice ; argv[]=nice -n 5 /none/kube-apiserver $ARGS"
                                        + " --tls-cert-file=${CERT} ; ignore_errors=no ; start_time=[n/a] }",
                        "Environment", "\"CERT=/none/my pki/tls.crt\""),
                false);
        assertThat(findMissing(Optional.empty(), unit).keySet())
                .containsExactlyInAnyOrder(
                        "kube-apiserver kube-apiserver.service",
                        "kube-apiserver /none/env",
                        "kube-apiserver /none/kube-apiserver",
                        "kube-apiserver /none/ca.crt",
                        "kube-apiserver /none/my pki/tls.crt");
    }

    /** The running process of the unit is another program, as it is after a package upgrade. */
    @ParameterizedTest
    @Tag("slow")
    @Tag("kubernetes")
    @CsvSource(delimiter = '|', textBlock = """
        kube-apiserver | --version=v1.34.3-own      |
        kube-apiserver | --insecure-port=0          | unknown flag: --insecure-port
        kube-apiserver | --feature-gates=Gone=false | unrecognized feature gate: Gone
        kubelet        | --node-labels=a=b          |
        kubelet        | --network-plugin=cni       | failed to parse kubelet flag: unknown flag: --network-plugin
        """)
    void testsFlagsWithReplacedBinary(String component, String flag, @Nullable String error) throws Exception {
        String binary = LocalBinaries.run(directory, "sh", "-c", "command -v " + component)
                .strip();
        installScript("systemctl", """
            echo 'ExecStart={ path=%s ; argv[]=unused }'
            printf '%%s\\n' MainPID=$$ FragmentPath=/unit DropInPaths= 'EnvironmentFiles=/flags (ignore_errors=no)'
            """.formatted(binary));
        var unit = new StartupRequirement.RequiredUnit(component, component + ".service", List.of("--v=2", flag));

        assertThat(StartupFactCollector.checkOnHost(node, List.of(unit))
                        .getFirst()
                        .unmetReason())
                .isEqualTo(Optional.ofNullable(error)
                        .map(reason -> binary + " rejects a flag in one of /unit /flags: " + reason));
    }

    /** All cases share one shell, so this test fails if the shell caches the unit's groups between requests. */
    @Test
    @Tag("root")
    void checksAccessWithCurrentGroupsOfUnit() throws Exception {
        LocalBinaries.run(directory, "chmod", "711", ".");
        var cases = """
            daemon  | daemon | Group=                                  | readable
            daemon  | adm    | Group=                                  | denied
            daemon  | adm    | SupplementaryGroups=disk adm            | readable
            daemon  | daemon | SupplementaryGroups=missing             | denied
            daemon  | adm    | Group=adm                               | readable
            daemon  | daemon | Group=adm                               | denied
            daemon  | adm    | AmbientCapabilities=cap_dac_read_search | readable
            missing | adm    | Group=adm                               | denied
            missing | adm    | DynamicUser=yes;Group=adm               | readable
            missing | adm    | DynamicUser=yes;Group=missing           | denied
            """;
        for (var line : cases.lines().toList()) {
            var fields = line.split(" *\\| ", -1);
            var needs = requireFilesOfGroup(fields[0], fields[1]);
            installScript("systemctl", "echo '" + fields[2].replace(';', '\n') + "'");
            boolean isReadable = fields[3].equals("readable");

            assertThat(node.evaluateProbe(new StartupRequirementsProbe(needs), TIMEOUT))
                    .as(line)
                    .isInstanceOf(isReadable ? ProbeResult.ProbeSuccess.class : ProbeResult.ProbeFailure.class);
            assertThat(StartupFactCollector.checkOnHost(node, needs))
                    .as(line)
                    .allMatch(checked -> checked.unmetReason().isEmpty() == isReadable);
        }
    }

    @Test
    @Tag("root")
    void asksSystemdOnceForAllFilesOfUnit() throws Exception {
        var calls = directory.resolve("calls");
        installScript("systemctl", "echo call >>" + calls);

        StartupFactCollector.checkOnHost(node, requireFilesOfGroup("daemon", "daemon"));

        assertThat(calls).hasContent("call");
    }

    @Test
    void asksSystemdAgainBeforeCheckOfKubeletSettings() throws Exception {
        var query = List.<HostQuery>of(new KubeletSettingsQuery(List.of(), List.of()));
        installScript("systemctl", "exit 1");
        assertThat(node.query(query, TIMEOUT)).containsExactly(new HostQueryResult.NotFoundResult());
        StartupFactCollector.checkOnHost(
                node, List.of(new StartupRequirement.RequiredUnit("kubelet", "kubelet.service", List.of())));

        // Report a unit file that is newer than the main process, so that the settings count as changed.
        installScript("systemctl", "echo MainPID=1; echo FragmentPath=$0");

        assertThat(node.query(query, TIMEOUT))
                .containsExactly(new HostQueryResult.RequirementCheckResult(Optional.empty()));
    }

    /** Creates files that only root and a group can read, and returns them as the needs of a unit's user. */
    private List<StartupRequirement> requireFilesOfGroup(String user, String group) throws Exception {
        var needs = new PrerequisiteCollector();
        for (var name : List.of("first", "second", "third")) {
            var file = directory.resolve(name).toString();
            LocalBinaries.run(directory, "install", "-m", "640", "-g", group, "controller.conf", file);
            needs.addPath("etcd", StartupRequirement.RequiredFileType.FILE, file, Optional.of(user));
        }
        return needs.requirements();
    }

    /** Tests the probe that checks the startup prerequisites again at run time. */
    @Test
    void reportsFirstMissingPrerequisiteInProbeResult() throws Exception {
        var needs = StartupFactCollector.collectStartupFacts(
                        node, Optional.of(etcdManifest("registry.example/etcd:3.5")), Map.of(), Optional.empty())
                .needs()
                .stream()
                .filter(found -> found.unmetReason().isEmpty())
                .map(StartupPrerequisite::requirement)
                .toList();
        assertThat(node.evaluateProbe(new StartupRequirementsProbe(needs), TIMEOUT))
                .isEqualTo(new ProbeResult.ProbeSuccess());
        Files.delete(pki.resolve("server.key"));
        assertThat(node.evaluateProbe(new StartupRequirementsProbe(needs), TIMEOUT))
                .isEqualTo(new ProbeResult.ProbeFailure(pki + "/server.key: the path does not exist"));
    }
}
