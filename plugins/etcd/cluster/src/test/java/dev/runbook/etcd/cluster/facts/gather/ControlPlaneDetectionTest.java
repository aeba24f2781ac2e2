package dev.runbook.etcd.cluster.facts.gather;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.engine.formats.ssh.HostConnectionConfig;
import dev.runbook.engine.runtime.facts.FactCollector;
import dev.runbook.engine.transport.NodeSet;
import dev.runbook.engine.transport.local.LocalTransport;
import dev.runbook.engine.transport.shell.RemoteShellNode;
import dev.runbook.engine.transport.shell.script.ShellSettings;
import dev.runbook.etcd.cluster.facts.ClusterFacts;
import dev.runbook.etcd.cluster.facts.HostFacts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Clock;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests which hosts are examined for a runbook that does not read the cluster facts. The host has a private /etc. */
@Tag("root")
class ControlPlaneDetectionTest {
    @TempDir
    private Path directory;

    @ParameterizedTest
    @ValueSource(
            strings = {
                ":",
                "touch /etc/kubernetes/manifests/.kubelet-keep; echo 'staticPodPath: /etc/kubernetes/manifests'"
                        + " >$config; load kubelet"
            })
    void doesNotContactContainerRuntimeOfOtherHosts(String setup) throws Exception {
        assertThat(gatherAfter(setup).hasNoControlPlane()).isTrue();
        assertThat(directory.resolve("ctr.called")).doesNotExist();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "touch /etc/kubernetes/manifests/renamed.yaml",
                "mkdir /etc/pods; touch /etc/pods/etcd.yaml; echo 'staticPodPath: \"/etc/pods/\" # moved' >$config",
                "load etcd",
                "load k3s",
                "echo ExecStart=/opt/etcd >/run/systemd/system/store.service"
            })
    void examinesControlPlaneHostThatIsInNoGroup(String setup) throws Exception {
        assertThat(gatherAfter(setup).hasNoControlPlane()).isFalse();
        assertThat(directory.resolve("ctr.called")).exists();
    }

    private HostFacts gatherAfter(String setup) throws Exception {
        writeScript("ctr", "touch \"$0.called\"; exit 1");
        writeScript("crictl", "exit 1");
        writeScript("systemctl", "for unit; do [ ! -e \"/run/$unit\" ] || echo LoadState=loaded; done");
        var enter = writeScript("enter", """
            for each in /etc /run /var/lib /usr/lib/systemd; do [ ! -d $each ] || mount -t tmpfs none $each; done
            mkdir -p /etc/kubernetes/manifests /run/systemd/system /var/lib/kubelet
            config=/var/lib/kubelet/config.yaml
            load() { touch "/run/$1.service"; }
            %s
            while [ "$1" != -- ]; do shift; done
            shift
            exec "$@"
            """.formatted(setup));
        var become = new HostConnectionConfig.PrivilegeEscalation.SudoEscalation(
                "root", Optional.empty(), List.of("unshare", "--mount", enter.toString()));
        var settings = new ShellSettings(
                "/var/lib/runbook", List.of(directory.toString()), Duration.ofSeconds(30), Duration.ofSeconds(15));
        var node = new RemoteShellNode("a", "root", become, LocalTransport::new, settings);
        try (var fleet = new NodeSet(new LinkedHashMap<>(Map.of("a", node)))) {
            var collector = new ClusterFactCollector(fleet, Map.of(), _ -> false, Set.of());
            return ClusterFacts.from(
                            FactCollector.collectFacts(fleet, Map.of(), Clock.systemUTC(), List.of(collector), _ -> {})
                                    .facts())
                    .of("a");
        }
    }

    private Path writeScript(String name, String body) throws IOException {
        return Files.setPosixFilePermissions(
                Files.writeString(directory.resolve(name), "#!/bin/sh -e\n" + body + "\n"),
                PosixFilePermissions.fromString("rwx------"));
    }
}
