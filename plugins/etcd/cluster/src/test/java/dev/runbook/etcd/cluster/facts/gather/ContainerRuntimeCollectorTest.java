package dev.runbook.etcd.cluster.facts.gather;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.api.model.HostQueryResult;
import dev.runbook.api.model.Problem;
import dev.runbook.engine.formats.ssh.HostConnectionConfig;
import dev.runbook.engine.runtime.facts.CachingHostQueryClient;
import dev.runbook.engine.transport.local.LocalTransport;
import dev.runbook.engine.transport.shell.RemoteShellNode;
import dev.runbook.engine.transport.shell.script.ShellSettings;
import dev.runbook.etcd.cluster.facts.ContainerRuntime;
import dev.runbook.etcd.cluster.facts.FactEdits;
import dev.runbook.etcd.cluster.facts.SampleFacts;
import dev.runbook.etcd.cluster.shell.EtcdToolScriptRenderer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs the real scripts in a mount namespace with the files of a kubelet. The clients are scripts. */
@Tag("root")
class ContainerRuntimeCollectorTest {
    private static final String IMAGE = "team/etcd:3.5.16-0@sha256:12";

    private static final String SETUP = """
        for each in /etc /run /var/lib /usr/lib/systemd; do [ ! -d $each ] || mount -t tmpfs none $each; done
        mkdir -p /etc/default /var/lib/kubelet
        flags() { echo "KUBELET_KUBEADM_ARGS=\\"--v=2 --container-runtime-endpoint=$1 --x\\"" >/var/lib/kubelet/kubeadm-flags.env; }
        config() { echo "containerRuntimeEndpoint: $1" >/var/lib/kubelet/config.yaml; }
        has() { touch "/run/$1.has"; }
        """;

    private static final String CLIENT = """
        case "$*" in
            *" run "* | "run "*) echo "etcd Version: 3.5.21" ;;
            *"images ls -q") [ ! -e /run/ctr.has ] || echo docker.io/team/etcd@sha256:12 ;;
            "image inspect -- team/etcd@sha256:12") [ -e "/run/${0##*/}.has" ] || { echo "image not known"; exit 125; } ;;
        esac
        """;

    @TempDir
    private Path directory;

    private Optional<Problem> problem = Optional.empty();

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        flags unix:///var/run/containerd/containerd.sock; has podman   | ctr -n k8s.io run | docker.io/team/etcd@sha256:12
        config unix:///run/own/containerd.sock                         | ctr --address /run/own/containerd.sock -n | docker.io/team/etcd@sha256:12
        config '""'; flags unix:///run/crio/crio.sock; has podman; has ctr | podman run    | team/etcd@sha256:12
        config /run/crio/crio.sock; flags /run/cri-dockerd.sock; has docker | docker run   | team/etcd@sha256:12
        has docker                                                     | docker run        | team/etcd@sha256:12
        has podman                                                     | podman run        | team/etcd@sha256:12
        """)
    void selectsClientByEndpointOrElseByImage(String setup, String start, String storedName) throws Exception {
        var tool = collect(setup, IMAGE, "v2.4.1").findBinary("etcd", IMAGE).orElseThrow();

        var command = EtcdToolScriptRenderer.buildCommandPrefix(tool, "c", new LinkedHashSet<>(), false);

        assertThat(String.join(" ", command)).startsWith(start);
        assertThat(command).contains(storedName);
        assertThat(problem.map(Problem::code))
                .isEqualTo(Optional.of("no-crictl").filter(_ -> !start.startsWith("ctr")));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        config /run/crio/crio.sock; has ctr     | v2.4.1    | podman lacks the image
        config /run/containerd/containerd.sock  | 2.4.0~ds1 | containerd 2.4.1 or later
        """)
    void namesWhyNoToolCanRun(String setup, String ctrVersion, String reason) throws Exception {
        var runtime = collect(setup, IMAGE, ctrVersion);

        assertThat(runtime.findBinary("etcd", IMAGE)).isEmpty();
        assertThat(runtime.obstacle().orElseThrow()).contains(reason);
    }

    @Test
    void asksImageForItsVersionOnlyIfTheTagHasNone() throws Exception {
        assertThat(collect("has ctr", "team/etcd@sha256:12", "v1.7.24").etcdVersion())
                .contains("3.5.21");
        assertThat(collect("has ctr", IMAGE, "v1.7.24").etcdVersion()).isEmpty();
    }

    private ContainerRuntime collect(String setup, String image, String ctrVersion) throws Exception {
        var tools = new HashMap<String, HostQueryResult.ToolInfo>();
        for (var client : List.of("ctr", "podman", "docker")) {
            tools.put(
                    client, new HostQueryResult.ToolInfo(writeScript(client, CLIENT), "ctr containerd " + ctrVersion));
        }
        var enter =
                writeScript("enter", SETUP + setup + "\nwhile [ \"$1\" != -- ]; do shift; done; shift; exec \"$@\"");
        var become = new HostConnectionConfig.PrivilegeEscalation.SudoEscalation(
                "root", Optional.empty(), List.of("unshare", "--mount", "sh", "-e", enter));
        var settings = ShellSettings.forDirectory("/var/lib/runbook", directory.toString());
        var member = FactEdits.withImage(image)
                .andThen(FactEdits.withUnreachableMember())
                .apply(SampleFacts.stacked().of("cp1"))
                .member();
        try (var node = new RemoteShellNode("cp1", "root", become, LocalTransport::new, settings)) {
            var host = new CachingHostQueryClient(node);
            host.query(List.of(ContainerRuntimeCollector.RUNTIME));
            var collector = new ContainerRuntimeCollector(host, tools);
            var runtime = collector.collect(member).orElseThrow();
            problem = collector.checkCrictl(runtime);
            return runtime;
        }
    }

    private String writeScript(String name, String body) throws IOException {
        return Files.setPosixFilePermissions(
                        Files.writeString(directory.resolve(name), "#!/bin/sh\n" + body + "\n"),
                        PosixFilePermissions.fromString("rwx------"))
                .toString();
    }
}
