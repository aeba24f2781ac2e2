package dev.runbook.etcd.cluster.configcheck;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import dev.runbook.LocalBinaries;
import dev.runbook.api.action.HostQuery;
import dev.runbook.api.action.NodeUnreachableException;
import dev.runbook.api.action.ShellCall;
import dev.runbook.api.facts.SystemdUnitFacts;
import dev.runbook.api.model.HostQueryResult;
import dev.runbook.api.model.PathAttributes;
import dev.runbook.engine.runtime.facts.FileFacts;
import dev.runbook.etcd.cluster.facts.FactEdits;
import dev.runbook.etcd.cluster.facts.HostFacts;
import dev.runbook.etcd.cluster.facts.ManifestDirectory;
import dev.runbook.etcd.cluster.testing.Kubernetes136Files;
import dev.runbook.etcd.core.client.TestPki;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Reads real files and sockets with the real script. The outputs of systemd and containerd are samples. */
class HostConfigurationTest {
    private static final String MANIFEST = """
        apiVersion: v1
        kind: Pod
        spec:
          containers:
          - name: kube-apiserver
            command:
            - kube-apiserver
            - --advertise-address=127.0.0.1
            - --client-ca-file=/pki/ca.crt
            - --tls-cert-file=/pki/server.crt
            - --tls-private-key-file=/pki/server.key
            - --service-account-signing-key-file=/pki/ca.key
            - --v=2
            env:
            - {name: API_TOKEN, value: hunter2}
            - {name: HTTPS_PROXY, value: "http://me:hunter2@proxy"}
            ports: [{name: probe-port, containerPort: 6443}]
            livenessProbe: {httpGet: {host: 127.0.0.1, port: probe-port, scheme: HTTPS}}
            volumeMounts: [{mountPath: /pki, name: certs, readOnly: true}]
          volumes:
          - {name: certs, hostPath: {path: DIR, type: DirectoryOrCreate}}
        """;
    private static final String UNITS = """
        Id=containerd.service
        ExecStart={ path=/usr/bin/containerd ; argv[]=/usr/bin/containerd ; ignore_errors=no }

        Id=kubelet.service
        LoadState=loaded
        ExecStart={ path=/usr/bin/kubelet ; argv[]=/usr/bin/kubelet $ARGS ; ignore_errors=no }
        EnvironmentFiles=DIR/env (ignore_errors=yes)
        """;
    private static final String CONTAINERD = """
        disabled_plugins = []
          [plugins."io.containerd.grpc.v1.cri"]
            sandbox_image = "pause:3.10"
            [plugins."io.containerd.grpc.v1.cri".containerd]
              default_runtime_name = "runc"
                  [plugins."io.containerd.grpc.v1.cri".containerd.runtimes.runc.options]
                    SystemdCgroup = true
                  [plugins."io.containerd.grpc.v1.cri".registry.configs.mirror.auth]
                    auth = "hunter2"
        """;
    private static final String KUBECONFIG = """
        current-context: own
        contexts: [{name: own, context: {cluster: a, user: b}}]
        clusters: [{name: a, cluster: {server: "https://127.0.0.1:6443", certificate-authority: DIR/ca.crt}}]
        users: [{name: b, user: {client-certificate: DIR/client.crt, client-key: DIR/client.key, token: hunter2}}]
        """;

    @TempDir
    private Path directory;

    @Test
    void findsNoFaultAndKeepsNoSecretInValidConfiguration() throws Exception {
        var configuration = collect("", "");

        assertThat(configuration.faults()).isEmpty();
        assertThat(configuration.settings()).containsOnlyKeys("containerd", "kubelet", "kube-apiserver");
        assertThat(configuration.toString())
                .contains("API_TOKEN", "CN=client")
                .doesNotContain("hunter2", "PRIVATE KEY");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        --v=2                | --audit-policy-file=/pki2/a.yaml | no volume is mounted at that path
        --v=2                | --audit-log-path=/pki/audit.log  | is mounted with readOnly
        --v=2                | --secure-port=6444               | livenessProbe.httpGet connects to https://127.0.0.1:6443
        --v=2                | --bind-address=203.0.113.9       | 203.0.113.9 is not an address of this host
        --v=2                | --etcd-servers=https://[::1]:1   | nothing listens there
        path: DIR,           | path: DIR/other,                 | /other/ca.crt, which does not exist
        DirectoryOrCreate    | File                             | does not have the type File
        {name: certs         | {name: other                     | the pod has no such volume
        kind: Pod            | kind: [Pod                       | is not valid YAML near line 3
        kind: Pod            | kind: pod                        | does not define a pod
        /pki/server.key      | /pki/client.key                  | the key does not match the certificate
        /pki/ca.crt          | /pki/other-ca.crt                | was not issued by a CA in
        /pki/ca.crt          | /pki/ca.key                      | contains no valid certificate
        address=127.0.0.1    | address=127.0.0.2                | is not valid for 127.0.0.2
        DIR/client.          | DIR/server-only.                 | is not a client certificate
        current-context: own | current-context: other           | does not lead to a server
        Cgroup = true        | Cgroup = false                   | the cgroup drivers differ
        pause:3.10           | pause:9                          | sandbox image
        plugins = []         | plugins = ["cri"]                | needs the CRI plugin
        LoadState=loaded     | LoadState=masked                 | whose LoadState is masked
        """)
    void findsBrokenReference(String text, String replacement, String expected) throws Exception {
        try (var _ = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            assertThat(collect(text, replacement).faults())
                    .anyMatch(fault -> fault.description().contains(expected));
        }
    }

    @Test
    void readsSettingsOfKubernetes136() throws IOException, NodeUnreachableException {
        var kubelet = Kubernetes136Files.DIRECTORY.resolve("kubelet");
        UnaryOperator<String> edit = sample -> sample.replace("DIR/env", kubelet + "/kubeadm-flags.env")
                .replace("$ARGS", "--config=" + kubelet + "/config.yaml $KUBELET_KUBEADM_ARGS");
        // Without the kubelet's unit in the facts, the configuration takes it from the sample.
        var host = FactEdits.copy(Kubernetes136Files.collectFacts(), Map.of("units", Map.of()));

        var configuration = HostConfiguration.collect(
                host,
                queries -> queries.stream().map(query -> answer(query, edit)).toList());

        assertThat(configuration.settings().get("kubelet"))
                .extracting(ComponentSetting::name, ComponentSetting::value)
                .contains(
                        tuple("staticPodPath", "/etc/kubernetes/manifests"),
                        tuple("containerRuntimeEndpoint", "unix:///var/run/containerd/containerd.sock"),
                        tuple("cgroupDriver", "cgroupfs"));
        assertThat(configuration.settings().get("kubelet"))
                .extracting(ComponentSetting::name)
                .filteredOn(name -> name.startsWith("--"))
                .containsExactly("--config");
        for (var component : Kubernetes136Files.COMPONENTS) {
            var flags = Kubernetes136Files.read("manifests/" + component + ".yaml")
                    .lines()
                    .filter(line -> line.startsWith("    - --"))
                    .map(line -> line.substring("    - ".length()))
                    .toList();
            assertThat(configuration.settings().get(component))
                    .filteredOn(setting -> setting.name().startsWith("--"))
                    .map(setting -> setting.name() + "=" + setting.value())
                    .containsExactlyInAnyOrderElementsOf(flags);
        }
    }

    private HostConfiguration collect(String text, String replacement) throws IOException, NodeUnreachableException {
        UnaryOperator<String> edit = sample -> sample.replace(text, replacement).replace("DIR", directory.toString());
        TestPki.create(directory);
        Files.writeString(
                directory.resolve("env"), edit.apply("ARGS=\"--config DIR/config \\\n --kubeconfig=DIR/kubeconfig\""));
        Files.writeString(directory.resolve("config"), "cgroupDriver: systemd");
        Files.writeString(directory.resolve("kubeconfig"), edit.apply(KUBECONFIG));
        var manifest =
                new FileFacts("/manifests/kube-apiserver.yaml", edit.apply(MANIFEST), PathAttributes.PRIVATE_FILE);
        var host = FactEdits.copy(
                HostFacts.outsideControlPlane(
                        "cp1", new HostQueryResult.NodeIdentity("root", 0, "cp1", Instant.MAX), Duration.ZERO),
                Map.of(
                        "manifests",
                        Optional.of(
                                new ManifestDirectory("/manifests", List.of(manifest), List.of(), Optional.empty()))));
        return HostConfiguration.collect(
                host,
                queries -> queries.stream().map(query -> answer(query, edit)).toList());
    }

    private HostQueryResult answer(HostQuery query, UnaryOperator<String> edit) {
        if (!(query instanceof ConfigurationQuery own)) {
            return new HostQueryResult.RequirementCheckResult(
                    query.toString().contains("pause:3.10") ? Optional.empty() : Optional.of("missing"));
        }
        return new HostQueryResult.TextResult(
                switch (own.subject()) {
                    case UNITS -> edit.apply(UNITS);
                    case CONTAINERD -> edit.apply(CONTAINERD);
                    case FILES, NETWORK -> run(own.call());
                });
    }

    private String run(ShellCall call) {
        var command =
                new ArrayList<>(List.of("sh", "-euc", call.script().readText() + "\"$@\"", "sh", call.function()));
        command.addAll(call.arguments());
        return assertDoesNotThrow(() -> LocalBinaries.run(directory, command));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        --name a                                    | --data-dir=/srv                          | the ignored.*
        --config-file DIR/etcd.yml --snapshot-count=5 | the ignored --snapshot-count=5         | --snapshot-count=5
        --config-file DIR/etcd.yml                  | the ignored ETCD_DATA_DIR=/srv           | .*ETCD_NAME.*
        """)
    void readsWhatEtcdTakesFromFlagsVariablesAndFile(String flags, String present, String absent) throws Exception {
        Files.writeString(directory.resolve("etcd.yml"), "name: a\n");
        var unit = new SystemdUnitFacts(
                "etcd.service",
                Map.of(
                        "Environment",
                        "ETCD_NAME=a ETCD_DATA_DIR=/srv",
                        "ExecStart",
                        "{ path=/usr/bin/etcd ; argv[]=/usr/bin/etcd " + flags.replace("DIR", directory.toString())
                                + " ; ignore_errors=no }"),
                false);
        var host = FactEdits.withUnit(unit)
                .apply(HostFacts.outsideControlPlane(
                        "a", new HostQueryResult.NodeIdentity("root", 0, "a", Instant.MAX), Duration.ZERO));

        var configuration = HostConfiguration.collect(
                host,
                queries -> queries.stream()
                        .map(query -> answer(query, text -> text))
                        .toList());

        assertThat(configuration.settings().get("etcd"))
                .map(setting -> setting.name() + "=" + setting.value())
                .contains(present)
                .noneMatch(setting -> setting.matches(absent));
    }
}
