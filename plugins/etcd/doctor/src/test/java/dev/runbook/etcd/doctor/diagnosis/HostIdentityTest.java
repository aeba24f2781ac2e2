package dev.runbook.etcd.doctor.diagnosis;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.etcd.cluster.configcheck.ComponentSetting;
import dev.runbook.etcd.cluster.configcheck.HostConfiguration;
import dev.runbook.etcd.cluster.configcheck.KubeconfigField;
import dev.runbook.etcd.cluster.facts.FactEdits;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Checks the states that resemble a new name, a new address or foreign keys, in which the usual repair would do harm. */
class HostIdentityTest {
    private static final String CERTIFICATE = KubeconfigField.CLIENT_CERTIFICATE.settingIn("--kubeconfig");

    private final SampleCluster cluster = SampleCluster.stacked();

    private static ComponentSetting createSetting(String name, String value, String file) {
        return new ComponentSetting(name, value, file, "", false);
    }

    private static ComponentSetting createContent(String parent, String value, String file) {
        return ComponentSetting.ofContent(parent, value, file, false);
    }

    private void configure(String host, String address, Map<String, List<ComponentSetting>> settings) {
        cluster.setEvidence(
                host, "configuration", new HostConfiguration(settings, List.of(), Map.of(), List.of(address)));
    }

    private void configureMember(String host, String address, String listening, String advertised) {
        configure(
                host,
                address,
                Map.of(
                        "etcd",
                        List.of(
                                createSetting("--listen-peer-urls", "https://" + listening + ":2380", "/etcd.env"),
                                createSetting(
                                        "--initial-advertise-peer-urls",
                                        "https://" + advertised + ":2380",
                                        "/etcd.env"))));
    }

    private void configureKubelet(String host, String name, String certified) {
        configure(
                host,
                "192.0.2.1",
                Map.of(
                        "kubelet",
                        List.of(
                                createSetting("--hostname-override", name, "/kubelet.env"),
                                createContent(
                                        CERTIFICATE,
                                        "a certificate for CN=system:node:" + certified + ",O=system:nodes",
                                        "/client.pem"))));
    }

    private void configureKeys(String host, String key) {
        configure(
                host,
                "192.0.2.1",
                Map.of(
                        "kube-apiserver",
                        List.of(
                                createContent("--service-account-key-file", key, "/sa.pub"),
                                createContent("--service-account-signing-key-file", key, "/sa.key")),
                        "kube-controller-manager",
                        List.of(createContent("--service-account-private-key-file", key, "/sa.key"))));
    }

    private List<Cause> findCauses(CauseKind kind) {
        return cluster.diagnose().causes().stream()
                .filter(cause -> cause.kind() == kind)
                .toList();
    }

    private String findScript(CauseKind kind) {
        assertThat(findCauses(kind)).hasSize(1);
        return String.join("\n", findCauses(kind).getFirst().steps().getFirst().commands());
    }

    @Test
    void movesMemberToNewAddressOnlyWithItsData() {
        configureMember("cp3", "10.0.0.33", "10.0.0.3", "10.0.0.3");
        cluster.stopMember("cp3");
        assertThat(findScript(CauseKind.ADDRESS_CHANGED))
                .contains("member update a3 --peer-urls=https://10.0.0.33:2380");

        assertThat(findCauses(CauseKind.ADDRESS_CHANGED)
                        .getFirst()
                        .steps()
                        .getFirst()
                        .toString())
                .contains("control plane endpoint");

        cluster.eraseData("cp3");
        assertThat(findScript(CauseKind.ADDRESS_CHANGED)).isEmpty();
    }

    @Test
    void findsNewAddressOfMemberThatStillFollowsLeader() {
        configureMember("cp1", "10.0.0.1", "0.0.0.0", "10.0.0.1");
        configureMember("cp3", "10.0.0.33", "0.0.0.0", "10.0.0.3");
        List.of("cp1", "cp2", "cp3").forEach(host -> cluster.blockPeerPort(host, "cp3"));

        assertThat(findScript(CauseKind.ADDRESS_CHANGED)).contains("member update a3");
    }

    @Test
    void doesNotMoveMemberToNetworkThatItsPeersDoNotUse() {
        configureMember("cp3", "192.0.2.3", "10.0.0.3", "10.0.0.3");
        cluster.stopMember("cp3");

        assertThat(findScript(CauseKind.ADDRESS_CHANGED)).isEmpty();
    }

    @Test
    void doesNotMoveMemberToCloneOfItsHost() {
        configureMember("cp3", "10.0.0.33", "10.0.0.3", "10.0.0.3");
        cluster.editFacts("cp3", FactEdits.withUnreachableMember()).setDataOnDisk("cp3", "c1");

        assertThat(findCauses(CauseKind.ADDRESS_CHANGED)).isEmpty();
    }

    @Test
    void doesNotTakeTypingErrorForNewAddress() {
        configureMember("cp3", "10.0.0.3", "10.0.0.33", "10.0.0.3");
        cluster.stopMember("cp3");

        assertThat(findCauses(CauseKind.ADDRESS_CHANGED)).isEmpty();
    }

    @Test
    void acceptsAddressesBehindNat() {
        List.of(1, 2, 3)
                .forEach(number -> configureMember("cp" + number, "192.0.2." + number, "0.0.0.0", "10.0.0." + number));
        cluster.stopMember("cp3");

        assertThat(findCauses(CauseKind.ADDRESS_CHANGED)).isEmpty();
    }

    @Test
    void warnsAboutNewNodeNameBeforeKubeletRestarts() {
        configureKubelet("cp3", "other", "cp3");

        assertThat(cluster.diagnose().status()).isEqualTo(Diagnosis.ClusterStatus.AT_RISK);
        assertThat(findScript(CauseKind.NODE_NAME)).contains("--hostname-override=cp3", "restart kubelet");
    }

    @Test
    void neverGivesKubeletTheNameOfAnotherHost() {
        configureKubelet("cp1", "cp1", "cp1");
        configureKubelet("cp3", "cp3", "cp1");
        cluster.setUnit("cp3", "kubelet.service", "failed");

        assertThat(findScript(CauseKind.NODE_NAME)).isEmpty();
    }

    @Test
    void copiesBothServiceAccountKeysOnlyFromMajority() {
        configureKeys("cp1", "a");
        configureKeys("cp3", "b");
        assertThat(findScript(CauseKind.SERVICE_ACCOUNT_KEYS)).isEmpty();

        configureKeys("cp2", "a");
        assertThat(findScript(CauseKind.SERVICE_ACCOUNT_KEYS))
                .contains(
                        "ssh cp1 'cat /sa.pub' | ssh cp3 ",
                        "ssh cp1 'cat /sa.key' | ssh cp3 ",
                        "kube-apiserver",
                        "kube-controller-manager");
    }
}
