package dev.runbook.fleet;

import static org.assertj.core.api.Assertions.assertThat;

import com.github.dockerjava.api.command.InspectVolumeResponse;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** That the stand-ins do as kubelets and API servers do: for a change of the fleet. The program's own tests use it each time. */
@Tag("fleet")
@Tag("thorough")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@SuppressWarnings("NullAway.Init") // set before every test
class StackedFleetTest {
    private static final Duration SOON = Duration.ofMinutes(1);
    private static final String MANIFESTS = "/etc/kubernetes/manifests/";
    private static final String AWAY = "/root/away/";
    private static final String CONFIG_MAPS = "/api/v1/namespaces/default/configmaps";

    private Fleet fleet;

    @BeforeAll
    void startFleet() {
        fleet = Fleet.stacked(3);
    }

    @AfterAll
    void closeFleet() {
        List<String> volumes = volumes();
        assertThat(volumes).hasSize(6);

        fleet.close();

        var left = Docker.client().listVolumesCmd().exec().getVolumes();
        assertThat(
                        left == null
                                ? List.of()
                                : left.stream()
                                        .map(InspectVolumeResponse::getName)
                                        .toList())
                .doesNotContainAnyElementsOf(volumes);
        for (FleetNode node : fleet.nodes()) {
            assertThat(Docker.client().listContainersCmd().withShowAll(true).exec())
                    .noneMatch(container -> container.getId().equals(node.containerId()));
        }
    }

    /** A failed test leaves no manifest away, which would fail every later one. */
    @AfterEach
    void bringManifestsBack() {
        for (FleetNode node : fleet.nodes()) {
            node.exec("mkdir -p " + AWAY + " && find " + AWAY + " -name '*.yaml' -exec mv {} " + MANIFESTS + " ';'")
                    .require("bring manifests back");
        }
        fleet.awaitHealthy(SOON);
    }

    @Test
    void servesAConfigMapOnEveryNodesAddress() {
        FleetNode first = fleet.nodes().getFirst();
        fleet.api(first, "PUT", CONFIG_MAPS + "/colours", "{\"data\":{\"sky\":\"blue\"}}")
                .require("put");

        for (FleetNode node : fleet.nodes()) {
            assertThat(fleet.api(node, "GET", CONFIG_MAPS + "/colours", "").require("get"))
                    .contains("\"sky\":\"blue\"");
            assertThat(fleet.api(node, "GET", CONFIG_MAPS, "").require("list")).contains("ConfigMapList", "colours");
        }
        assertThat(fleet.get("/registry/configmaps/default/colours")).isPresent();
        fleet.api(first, "DELETE", CONFIG_MAPS + "/colours", "").require("delete");
        assertThat(fleet.api(first, "GET", CONFIG_MAPS + "/colours", "").succeeded())
                .isFalse();
    }

    @Test
    void keepsALeaseForEachApiServer() {
        for (FleetNode node : fleet.nodes()) {
            assertThat(fleet.get("/registry/masterleases/" + node.address())).isPresent();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"etcd", "kube-apiserver", "kube-controller-manager", "kube-scheduler"})
    void theKubeletRestartsAKilledContainer(String component) {
        FleetNode node = fleet.node("cp2");
        String before = container(node, component);

        node.exec("crictl stop " + before).require("stop");

        Polling.until(component + " restarted", SOON, () -> {
            String now = container(node, component);
            return now.isEmpty() || now.equals(before) ? "container '" + now + "'" : "";
        });
        fleet.awaitHealthy(SOON);
    }

    @Test
    void stopsAPodWhoseManifestIsMovedAway() {
        FleetNode node = fleet.node("cp3");

        moveAway(node, "etcd");

        Polling.until("etcd stopped", SOON, () -> container(node, "etcd"));
    }

    /** On one node only: the other API servers answer, but none of them is the one that this kubelet asks. */
    @Test
    void aKubeletThatWasRestartedWithoutAnApiServerRemovesNoPod() {
        FleetNode node = fleet.node("cp2");
        moveAway(node, "kube-apiserver");
        Polling.until("API server stopped", SOON, () -> container(node, "kube-apiserver"));

        node.exec("systemctl restart kubelet && sleep 3").require("restart the kubelet");
        moveAway(node, "kube-scheduler");
        node.exec("sleep 20").require("give the kubelet time to remove the pod");
        assertThat(container(node, "kube-scheduler")).isNotEmpty();

        node.exec("mv " + AWAY + "kube-apiserver.yaml " + MANIFESTS).require("move back");
        Polling.until("scheduler stopped", SOON, () -> container(node, "kube-scheduler"));
    }

    /** Its port closes at once, and its watches keep it alive until it is killed. */
    @Test
    void anApiServerIsKilledWhenItsGraceIsOver() {
        FleetNode node = fleet.node("cp1");
        String before = container(node, "kube-apiserver");
        moveAway(node, "kube-apiserver");

        Polling.until(
                "API server's port closed",
                SOON,
                () -> fleet.api(node, "GET", "/livez", "").succeeded() ? "it answers" : "");
        assertThat(container(node, "kube-apiserver")).isEqualTo(before);
        Polling.until("API server stopped", SOON, () -> container(node, "kube-apiserver"));
    }

    @Test
    void hasPartialMemberListsInTheManifestsAsWithKubeadm() {
        assertThat(initialCluster("cp1")).contains("cp1=").doesNotContain("cp2=", "cp3=");
        assertThat(initialCluster("cp2")).contains("cp1=", "cp2=").doesNotContain("cp3=");
        assertThat(initialCluster("cp3")).contains("cp1=", "cp2=", "cp3=");
    }

    @Test
    void hasNoEtcdToolsOutsideTheContainer() {
        assertThat(fleet.node("cp1").exec("command -v etcd etcdctl etcdutl").stdout())
                .isEmpty();
    }

    @Test
    void recoversFromAPowerCut() {
        FleetNode node = fleet.node("cp3");
        fleet.put("before", "the cut");

        node.kill();
        node.start();
        fleet.awaitHealthy(SOON);

        assertThat(fleet.get(node, "before")).contains("the cut");
    }

    @Test
    void renamesAFolderAsOnARealDisk() {
        FleetNode node = fleet.node("cp1");

        assertThat(node.exec("mkdir -p /var/lib/a/b && mv -T /var/lib/a /var/lib/c && ls /var/lib/c")
                        .stdout())
                .isEqualTo("b\n");
    }

    private String initialCluster(String node) {
        return fleet.node(node)
                .exec("grep -- --initial-cluster= /etc/kubernetes/manifests/etcd.yaml")
                .require("manifest of " + node);
    }

    private static void moveAway(FleetNode node, String component) {
        node.exec("mkdir -p " + AWAY + " && mv " + MANIFESTS + component + ".yaml " + AWAY)
                .require("move the manifest of " + component + " away");
    }

    private static String container(FleetNode node, String component) {
        return node.exec("crictl ps -q --label io.kubernetes.container.name=" + component)
                .stdout()
                .strip();
    }

    private List<String> volumes() {
        return fleet.nodes().stream()
                .map(node ->
                        Docker.client().inspectContainerCmd(node.containerId()).exec())
                .flatMap(container -> Stream.ofNullable(container.getMounts()).flatMap(List::stream))
                .map(mount -> mount.getName())
                .filter(Objects::nonNull)
                .toList();
    }
}
