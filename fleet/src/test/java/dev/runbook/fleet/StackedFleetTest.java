package dev.runbook.fleet;

import static org.assertj.core.api.Assertions.assertThat;

import com.github.dockerjava.api.command.InspectVolumeResponse;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/** Checks the fleet itself: its pod network, its stand-in for crictl, and its removal. Run it after a change of the fleet. */
@Tag("fleet")
@Tag("kubernetes")
@Tag("thorough")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@SuppressWarnings("NullAway.Init") // set before every test
class StackedFleetTest {
    private static final Duration SOON = Duration.ofMinutes(3);
    private static final String ETCD_IMAGE = "registry.k8s.io/etcd:3.5.16-0";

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

    @Test
    void reachesAPodOnTheWorkerFromAnotherNode() {
        fleet.kubectl(
                        "run",
                        "server",
                        "--image",
                        ETCD_IMAGE,
                        "--command",
                        "--",
                        "/usr/local/bin/etcd",
                        "--listen-metrics-urls=http://0.0.0.0:2381")
                .require("create the pod");
        fleet.kubectl("wait", "--for=condition=Ready", "pod/server", "--timeout=2m")
                .require("wait for the pod");
        String address = fleet.kubectl("get", "pod/server", "-o", "jsonpath={.status.podIP}")
                .require("read the address");

        Polling.until(
                "an answer from the pod",
                SOON,
                () -> fleet.node("cp2")
                        .exec("curl -sS -m 3 http://" + address + ":2381/metrics")
                        .stderr());
    }

    @Test
    void crictlStopsAContainerThatTheKubeletRestarts() {
        FleetNode node = fleet.node("cp2");
        String list = "crictl ps -q --label io.kubernetes.container.name=kube-scheduler";
        String before = node.exec(list).require("list").strip();

        node.exec("crictl stop --timeout 10 " + before).require("stop");

        fleet.awaitHealthy(SOON);
        assertThat(node.exec(list).require("list")).hasLineCount(1).doesNotContain(before);
    }

    @Test
    void crictlListsAllImagesWhateverTheFilterAndInspectsOne() {
        FleetNode node = fleet.node("cp1");

        assertThat(node.exec("crictl images -q absent").require("list")).hasLineCount(5);
        assertThat(node.exec("crictl inspecti " + ETCD_IMAGE).succeeded()).isTrue();
        assertThat(node.exec("crictl inspecti absent").stderr()).contains("no such image");
    }

    @Test
    void thirdNodeHasOnlyCtrAndNoNodeHasEtcdTools() {
        String tools = "for tool in crictl ctr etcd etcdctl etcdutl; do command -v $tool; done";

        assertThat(fleet.node("cp1").exec(tools).stdout()).isEqualTo("/usr/bin/crictl\n/usr/bin/ctr\n");
        assertThat(fleet.node("cp3").exec(tools).stdout()).isEqualTo("/usr/bin/ctr\n");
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
