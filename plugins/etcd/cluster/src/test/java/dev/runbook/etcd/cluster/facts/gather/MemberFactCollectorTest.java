package dev.runbook.etcd.cluster.facts.gather;

import static dev.runbook.etcd.cluster.facts.gather.FakeHost.external;
import static dev.runbook.etcd.cluster.facts.gather.FakeHost.readResource;
import static dev.runbook.etcd.cluster.facts.gather.FakeHost.stacked;
import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.etcd.cluster.facts.MemberFacts;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests that each real-world member configuration is either parsed as etcd would parse it, or reported as a host
 * problem.
 */
class MemberFactCollectorTest {
    private static final Map<String, String> CENTOS = Map.of("/etc/etcd/etcd.conf", readResource("etcd.conf"));
    private static final String NODE_IP = "KUBELET_KUBEADM_ARGS=\"--hostname-override=cp1 --node-ip=192.0.2.11\"\n";

    private static MemberFacts collectMember(FakeHost host) {
        var facts = host.collectFacts();
        assertThat(facts.problems()).isEmpty();
        return facts.member().orElseThrow();
    }

    private static void assertRefused(FakeHost host, String... expectedFragments) {
        var facts = host.collectFacts();
        assertThat(facts.member()).isEmpty();
        assertThat(facts.problems()).singleElement().satisfies(problem -> {
            assertThat(problem.code()).isEqualTo("member-config");
            assertThat(problem.summary()).contains(expectedFragments);
        });
    }

    private static String execStartProperty(String argv) {
        return "ExecStart={ path=" + argv.split(" ", -1)[0] + " ; argv[]=" + argv + " ; ignore_errors=no ; pid=0 }\n";
    }

    private static String manifest(String before, String after) {
        return readResource("fieldref-name.yaml").replace("$(NODE_NAME)", "cp1").replace(before, after);
    }

    @Test
    void derivesNodeNameFromRunningPods() {
        var host = stacked(readResource("fieldref-name.yaml"));

        assertThat(collectMember(host.withRunningPods("etcd-cp1.example")).name())
                .isEqualTo("cp1.example");
        // Without running pods, the node name is the kubelet's default, which is the lowercase host name.
        assertThat(collectMember(host).name()).isEqualTo("node-1");
    }

    @Test
    void resolvesEtcdVariableFromFieldRef() {
        var manifest = readResource("envflags.yaml")
                .replace("      value: \"cp1\"", "      valueFrom: {fieldRef: {fieldPath: spec.nodeName}}");

        assertThat(collectMember(stacked(manifest).withRunningPods("kube-apiserver-cp1"))
                        .name())
                .isEqualTo("cp1");
        assertRefused(
                stacked(manifest.replace("spec.nodeName", "metadata.uid")),
                "ETCD_NAME comes from fieldRef metadata.uid",
                "cannot be determined");
    }

    @Test
    void readsNodeAddressFromKubeletFlags() {
        var host = stacked(readResource("fieldref-ip.yaml"));

        assertRefused(host, "--initial-advertise-peer-urls=https://$(POD_IP):2380", "fieldRef status.podIP");
        var withNodeIp = new FakeHost(
                Map.of(
                        FakeHost.MANIFEST,
                        readResource("fieldref-ip.yaml"),
                        "/var/lib/kubelet/kubeadm-flags.env",
                        NODE_IP),
                host.units(),
                host.pods(),
                host.tools());
        assertThat(collectMember(withNodeIp).peerUrls()).containsExactly("https://192.0.2.11:2380");
        assertThat(collectMember(withNodeIp).access().host()).isEqualTo("192.0.2.11");
    }

    @Test
    void acceptsUnderscoreInHostNameExceptInListenUrls() {
        var member = collectMember(stacked(readResource("underscore.yaml")
                .replace("--listen-client-urls=https://etcd_1", "--listen-client-urls=https://192.0.2.11")));

        assertThat(member.peerUrls()).containsExactly("https://etcd_1:2380");
        assertThat(member.clientUrls()).containsExactly("https://etcd_1:2379");
        assertRefused(
                stacked(readResource("underscore.yaml")),
                "'https://etcd_1:2379' in --listen-client-urls",
                "uses a host name instead of an IP address");
    }

    @Test
    void readsFlagsFromExecStart() {
        var member = collectMember(external(readResource("kthw.show"), Map.of()));

        assertThat(member.name()).isEqualTo("c0");
        assertThat(member.data().path()).isEqualTo("/var/lib/etcd");
        assertThat(member.flags()).containsEntry("client-cert-auth", "true");
    }

    @Test
    void resolvesCentosShellCommandFromEnvironmentFile() {
        var host = external(readResource("rhel.show"), CENTOS);

        assertThat(collectMember(host).name()).isEqualTo("etcd1");
        assertThat(collectMember(host).data().path()).isEqualTo("/var/lib/etcd/default.etcd");
        assertThat(collectMember(host.withTool("etcd", "/usr/bin/etcd", "etcd Version: 3.3.11"))
                        .name())
                .isEqualTo("etcd1");
        // The command line sets flags that are also set by environment variables. etcd 3.4 and later refuse to start
        // with such a configuration.
        assertRefused(
                host.withTool("etcd", "/usr/bin/etcd", "etcd Version: 3.5.16"),
                "ETCD_",
                "and the environment variable");
        assertThat(collectMember(external(
                                        execStartProperty("/bin/bash -c GOMAXPROCS=$(nproc) /usr/bin/etcd")
                                                + "EnvironmentFiles=/etc/etcd/etcd.conf (ignore_errors=no)\n",
                                        CENTOS)
                                .withTool("etcd", "/usr/bin/etcd", "etcd Version: 3.5.16"))
                        .name())
                .isEqualTo("etcd1");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "/bin/sh -c exec etcd --name=$(hostname)",
                "/bin/bash /usr/local/bin/start-etcd.sh",
                "/bin/bash -c GOMAXPROCS=$(nproc) /usr/bin/etcd --name=${OTHER}",
                "/bin/bash -c rm -rf /x; /usr/bin/etcd",
                "/bin/busybox sh -c etcd"
            })
    void rejectsOtherShellCommands(String argv) {
        assertRefused(external(execStartProperty(argv), Map.of()), "starts etcd through a shell");
    }

    @ParameterizedTest
    @ValueSource(strings = {"docker", "podman", "nerdctl", "ctr", "rkt", "systemd-nspawn"})
    void rejectsUnitThatStartsContainerRuntime(String runtime) {
        assertRefused(
                external(execStartProperty("/usr/bin/" + runtime + " run --name n1 etcd --data-dir /d"), Map.of()),
                "runs the container runtime " + runtime);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {
                "/usr/bin/env GOMAXPROCS=2 ETCD_DATA_DIR=/d /usr/bin/etcd",
                "/usr/bin/env -u ETCD_DATA_DIR -- /usr/local/bin/etcd-3.5.16 --data-dir=/d",
                "/usr/bin/numactl --cpunodebind 0 -m 0 /usr/bin/etcd --data-dir /d",
                "/usr/bin/nice -n -5 /usr/bin/etcd --data-dir=/d",
                "/usr/bin/chrt -f 10 /usr/bin/etcd --data-dir=/d",
                "/usr/bin/taskset -c 0-3 /usr/bin/etcd --data-dir=/d",
                "/usr/bin/setpriv --reuid etcd --clear-groups /usr/bin/etcd --data-dir=/d",
                "/usr/bin/sudo -u etcd /usr/bin/etcd --data-dir=/d",
                "/usr/sbin/runuser -u etcd -- /usr/bin/etcd --data-dir=/d",
                "/usr/bin/dumb-init -- /usr/bin/etcd --data-dir=/d",
                "/usr/bin/tini -g -- /usr/bin/nice /usr/bin/etcd --data-dir=/d"
            })
    void findsEtcdBehindWrapperCommands(String argv) {
        assertThat(collectMember(external(execStartProperty(argv), Map.of()))
                        .data()
                        .path())
                .isEqualTo("/d");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {
                "/usr/sbin/runuser etcd -c etcd | runs runuser without -u",
                "/usr/bin/numactl --hardware etcd | with the unknown option",
                "/usr/local/bin/etcd-wrapper --name=a | runs etcd-wrapper, which is neither etcd nor a supported"
                        + " wrapper command",
                "/usr/bin/env ETCD_NAME=a /usr/bin/etcd --name=a --data-dir=/d | and the environment variable"
                        + " ETCD_NAME are set",
                "/usr/bin/etcd --data-dir=/d --pre-vote=yes | --pre-vote must be true or false, but is 'yes'",
                "/usr/bin/etcd --data-dir=/d --pre-vote true | the command-line argument 'true' is not a flag",
                "/usr/bin/etcd --data-dir=/d --name | --name requires a value",
                "/usr/bin/etcd --data-dir=/d --nonsense=1 | etcd 3.7.1 has no flag --nonsense",
                "/usr/bin/etcd --data-dir=/d --experimental-initial-corrupt-check | supported only by etcd 3.4, 3.5,"
                        + " 3.6",
                "/usr/bin/etcd --data-dir=/d --advertise-client-urls=https://a | must have the form"
            })
    void rejectsCommandLineThatEtcdWouldReject(String argv, String reason) {
        assertRefused(
                external(execStartProperty(argv), Map.of()).withTool("etcd", "/usr/bin/etcd", "etcd Version: 3.7.1"),
                reason);
    }

    @Test
    void rejectsSystemdUnitThatStartsEtcdThroughWrapperScript() {
        assertRefused(
                external(
                        execStartProperty("/usr/local/bin/etcd --name=a"),
                        Map.of("/usr/local/bin/etcd", "#!/bin/bash\ndocker run etcd\n")),
                "the script /usr/local/bin/etcd");
    }

    @Test
    void rejectsFlagThatConflictsWithVariableInStaticPod() {
        assertRefused(
                stacked(readResource("envflags.yaml").replace("command: [etcd]", "command: [etcd, --name=cp1]")),
                "both --name and the environment variable ETCD_NAME are set");
        assertRefused(
                stacked(manifest("etcd:3.5.16-0", "etcd:3.4.9")
                        .replace("    - etcd\n", "    - etcd\n    - --raft-read-timeout=5s\n")),
                "etcd 3.4.9 would fail to start with --raft-read-timeout");
    }

    @Test
    void ignoresTrailingYamlDocumentSeparator() {
        assertThat(collectMember(stacked(manifest("status: {}\n", "status: {}\n---\n")))
                        .name())
                .isEqualTo("cp1");
        assertThat(collectMember(stacked(manifest("status: {}\n", "status: {}\n---\n# none\n---\n")))
                        .name())
                .isEqualTo("cp1");
        assertRefused(stacked(manifest("status: {}\n", "---\nkind: Pod\n")), "one YAML document, but found 2");
        assertRefused(stacked("---\n---\n" + manifest("", "")), "one YAML document, but found 2");
    }

    /** Boolean flags are normalized, so callers do not need to handle the different spellings. */
    @ParameterizedTest
    @ValueSource(strings = {"--force-new-cluster", "--force-new-cluster=1", "-force-new-cluster=t"})
    void normalizesBooleanFlags(String flag) {
        assertThat(collectMember(external(execStartProperty("/usr/bin/etcd --data-dir=/d " + flag), Map.of()))
                        .flags())
                .containsEntry("force-new-cluster", "true");
        assertThat(collectMember(external(
                                execStartProperty("/usr/bin/etcd --data-dir=/d")
                                        + "Environment=ETCD_FORCE_NEW_CLUSTER=T\n",
                                Map.of()))
                        .flags())
                .containsEntry("force-new-cluster", "true");
    }
}
