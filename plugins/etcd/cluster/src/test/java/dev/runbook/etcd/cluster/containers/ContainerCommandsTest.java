package dev.runbook.etcd.cluster.containers;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.api.action.Action;
import dev.runbook.api.action.ActionExecutionPhase;
import dev.runbook.api.action.ProbeResult;
import dev.runbook.api.model.ActionResult;
import dev.runbook.api.model.HostQueryResult;
import dev.runbook.engine.transport.local.FakeCommandsTestBase;
import dev.runbook.etcd.cluster.containers.TerminateContainers.TerminationTimeout;
import dev.runbook.etcd.cluster.model.EtcdConnectionConfig;
import dev.runbook.etcd.cluster.model.StartupRequirement;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the arguments, output handling and timeouts of crictl and ctr, using fake commands. */
@Timeout(30)
@Tag("slow")
class ContainerCommandsTest extends FakeCommandsTestBase {

    /** Installs a fake crictl that fails without an explicit timeout, as the 2 s default does on a busy host. */
    private void installFakeCrictl(String script) throws IOException {
        installFakeCommand("crictl", """
            [ "$1" = --timeout ] || { echo 'context deadline exceeded' >&2; exit 1; }
            shift 2
            """ + script);
    }

    private static Action stopContainersAction() {
        return stopContainersAction("etcd");
    }

    private static Action stopContainersAction(String... names) {
        return new StopContainers(
                "kubelet.service", List.of(names), Duration.ofSeconds(30), ActionExecutionPhase.FORWARD);
    }

    @Test
    void distinguishesUnreachableRuntimeFromEmptyContainerList() throws Exception {
        installFakeCommand("crictl", "echo 'connection refused' >&2; exit 1");
        installFakeCommand("ctr", "echo 'connection refused' >&2; exit 1");
        assertThat(node.evaluateProbe(new ContainerStoppedProbe("etcd"), TIMEOUT))
                .isInstanceOf(ProbeResult.ProbeFailure.class);
        assertThat(node.evaluateProbe(new ContainerRunningProbe("etcd"), TIMEOUT))
                .isInstanceOf(ProbeResult.ProbeFailure.class);
        assertThat(execute(stopContainersAction())).isInstanceOf(ActionResult.PreconditionFailedResult.class);
        assertThat(node.query(List.of(new RunningContainersQuery()), TIMEOUT).getFirst())
                .isInstanceOf(HostQueryResult.QueryFailure.class);
    }

    @Test
    void doesNotQueryContainerRuntimeAgainAfterItHangs() throws Exception {
        installFakeCommand("crictl", "exec sleep 60");
        installFakeCommand("ctr", "exec sleep 60");
        var answers = new ArrayList<>(node.query(List.of(new RunningContainersQuery()), Duration.ofSeconds(20)));
        answers.addAll(node.query(
                List.of(
                        new RunningContainersQuery(),
                        new StartupRequirementQuery(
                                new StartupRequirement.RequiredImage("etcd", "registry.k8s.io/etcd:3.5.16-0", false)),
                        new StartupRequirementQuery(
                                new StartupRequirement.RequiredImage("etcd", "registry.k8s.io/pause:3.10", false))),
                Duration.ofSeconds(5)));
        assertThat(answers.subList(0, 2)).allMatch(HostQueryResult.QueryFailure.class::isInstance);
        assertThat(answers.toString()).contains("the container runtime is not responding");
        assertThat(recordedCalls().lines()).hasSize(1);
    }

    @Test
    void stopsContainerWithGracePeriodUsingCrictl() throws Exception {
        installFakeCommand("systemctl", "[ \"$1\" != show ] || echo ActiveState=inactive");
        installFakeCrictl("""
            stopped=%s/stopped
            [ "$1" != stop ] || touch "$stopped"
            [ "$1" = stop ] || [ -e "$stopped" ] || echo 0123abcd
            """.formatted(directory));
        assertThat(execute(stopContainersAction())).isInstanceOf(ActionResult.SuccessResult.class);
        assertThat(recordedCalls())
                .contains(
                        "ps --label io.kubernetes.container.name=etcd --state Running -q\n",
                        "stop --timeout 30 0123abcd\n");
    }

    /** crictl leaves the kill to the container runtime. With ctr, the script has to send both signals. */
    @Test
    void killsContainerThatIgnoresSigtermAfterGracePeriodUsingCtr() throws Exception {
        var process = new ProcessBuilder("sh", "-c", "trap '' TERM; echo ready; exec sleep 60").start();
        try {
            assertThat(process.inputReader().readLine()).isEqualTo("ready");
            installFakeCommand("systemctl", "[ \"$1\" != show ] || echo ActiveState=inactive");
            installFakeCommand("ctr", """
                case $* in
                    *'containers ls'*) echo 0123 ;;
                    *'tasks ls') [ ! -e /proc/%1$d/exe ] || echo '0123 %1$d RUNNING' ;;
                    *'tasks kill'*) kill -s "${6#SIG}" %1$d ;;
                esac
                """.formatted(process.pid()));
            var grace = Duration.ofSeconds(1);
            long began = System.nanoTime();

            var result = execute(
                    new StopContainers("kubelet.service", List.of("etcd"), grace, ActionExecutionPhase.FORWARD));

            assertThat(result).isInstanceOf(ActionResult.SuccessResult.class);
            assertThat(Duration.ofNanos(System.nanoTime() - began)).isGreaterThan(grace);
            assertThat(process.waitFor()).isEqualTo(128 + 9);
            assertThat(recordedCalls()).containsSubsequence("kill -s SIGTERM 0123", "kill -s SIGKILL 0123");
        } finally {
            process.destroyForcibly();
        }
    }

    @ParameterizedTest
    @CsvSource({
        "echo etcd_server_has_leader 0, true",
        "echo etcd_server_has_leader 1, false",
        "echo etcd_server_is_leader 0, false",
        "exit 28, false"
    })
    void killsMemberOnlyIfItReportsThatItHasNoLeader(String response, boolean kills) throws Exception {
        installFakeCrictl("echo 0123abcd");
        installFakeCommand("curl", response);

        var result = execute(new KillLeaderlessMember(new EtcdConnectionConfig("127.0.0.1", 2379, Optional.empty())));

        assertThat(result).isInstanceOf(kills ? ActionResult.SuccessResult.class : ActionResult.UnchangedResult.class);
        assertThat(recordedCalls().contains("stop --timeout 0 0123abcd")).isEqualTo(kills);
    }

    @Test
    void skipsStopWhenNoContainerIsRunning() throws Exception {
        installFakeCommand("systemctl", "[ \"$1\" != show ] || echo ActiveState=inactive");
        installFakeCrictl("exit 0");
        assertThat(execute(stopContainersAction())).isInstanceOf(ActionResult.UnchangedResult.class);
        assertThat(recordedCalls()).doesNotContain(" stop ");
    }

    @Test
    void parsesCrictlContainerList() throws Exception {
        installFakeCrictl("""
            cat <<'END'
            {"containers": [{"id": "0123", "metadata": {"name": "etcd"},
              "image": {"image": "sha256:77", "userSpecifiedImage": "registry.k8s.io/etcd:3.5.16-0"},
              "labels": {"io.kubernetes.container.name": "etcd", "io.kubernetes.pod.name": "etcd-cp1"}},
             {"id": "4567", "metadata": {"name": "odd"}, "image": {"image": "docker.io/odd"}, "labels": {}}]}
            END
            """);
        assertThat(node.query(List.of(new RunningContainersQuery()), TIMEOUT))
                .containsExactly(new HostQueryResult.ContainerList(List.of(
                        new HostQueryResult.ContainerInfo("0123", "etcd", "etcd-cp1", "registry.k8s.io/etcd:3.5.16-0"),
                        new HostQueryResult.ContainerInfo("4567", "odd", "", "docker.io/odd"))));
    }

    /**
     * A shell script fragment for the fake crictl. It lists one container by label, or several containers by name
     * pattern.
     */
    private static final String LIST_CONTAINERS = """
        case $2 in --name) names=${3#??}; names=${names%??} ;; *) names=${3#*=} ;; esac
        IFS='|'
        for name in $names; do [ ! -e "$here/container-$name" ] || echo "$name"; done\
        """;

    /**
     * Installs a fake container runtime and a fake kubelet that never removes pods. Files represent the running
     * containers and the running kubelet.
     */
    private void installFakeControlPlane(String... running) throws IOException {
        for (var name : running) {
            Files.createFile(directory.resolve("container-" + name));
        }
        Files.createFile(directory.resolve("kubelet"));
        installFakeCrictl("""
            here=%s
            case $1 in
                ps) %s ;;
                stop) rm "$here/container-$4"; [ ! -e "$here/kubelet" ] || touch "$here/brought-back" ;;
            esac
            """.formatted(directory, LIST_CONTAINERS));
        installFakeCommand("systemctl", """
            here=%s
            case $1 in
                show) [ -e "$here/kubelet" ] && echo ActiveState=active || echo ActiveState=inactive ;;
                stop) rm "$here/kubelet" ;;
                start) touch "$here/kubelet" ;;
            esac
            """.formatted(directory));
    }

    private static TerminateContainers endContainersAction(String... names) {
        return new TerminateContainers(
                "kubelet.service",
                Stream.of(names)
                        .map(name -> new TerminationTimeout(name, Duration.ofSeconds(1)))
                        .toList(),
                Duration.ofSeconds(30),
                ActionExecutionPhase.FORWARD);
    }

    @Test
    void stopsContainersThatKubeletLeavesRunning() throws Exception {
        installFakeControlPlane("kube-scheduler", "kube-apiserver");

        assertThat(execute(endContainersAction("kube-scheduler", "kube-apiserver")))
                .isInstanceOf(ActionResult.SuccessResult.class);

        assertThat(recordedCalls().lines().filter(line -> !line.contains(" ps ") && !line.contains(" show ")))
                .map(line -> line.substring(line.lastIndexOf('/') + 1))
                .containsExactlyInAnyOrder(
                        "systemctl stop -- kubelet.service",
                        "crictl --timeout 20s stop --timeout 30 kube-scheduler",
                        "crictl --timeout 20s stop --timeout 30 kube-apiserver",
                        "systemctl start --no-block -- kubelet.service");
        assertThat(directory.resolve("kubelet")).exists();
        assertThat(directory.resolve("brought-back")).doesNotExist();
        assertThat(execute(endContainersAction("kube-scheduler", "kube-apiserver")))
                .isInstanceOf(ActionResult.UnchangedResult.class);
    }

    /**
     * The kubelet must stop first, because it would restart the containers. The containers must stop in parallel, so
     * that each container gets the full grace period.
     */
    @Test
    void stopsKubeletThenStopsContainersInParallel() throws Exception {
        installFakeControlPlane("kube-scheduler", "kube-apiserver");
        installFakeCrictl("""
            here=%s
            case $1 in
                ps) %s ;;
                stop)
                    touch "$here/stopping-$4"
                    until [ -e "$here/stopping-kube-scheduler" ] && [ -e "$here/stopping-kube-apiserver" ]; do
                        sleep 0.05
                    done
                    rm "$here/container-$4"
                    [ ! -e "$here/kubelet" ] || touch "$here/brought-back" ;;
            esac
            """.formatted(directory, LIST_CONTAINERS));

        assertThat(execute(stopContainersAction("kube-apiserver", "kube-scheduler")))
                .isInstanceOf(ActionResult.SuccessResult.class);

        assertThat(directory.resolve("container-kube-apiserver")).doesNotExist();
        assertThat(directory.resolve("container-kube-scheduler")).doesNotExist();
        assertThat(directory.resolve("kubelet")).doesNotExist();
        assertThat(directory.resolve("brought-back")).doesNotExist();
        assertThat(execute(stopContainersAction("kube-apiserver", "kube-scheduler")))
                .isInstanceOf(ActionResult.UnchangedResult.class);
    }

    /** An interrupted earlier attempt can leave the kubelet stopped. */
    @Test
    void startsKubeletThatWasLeftStopped() throws Exception {
        installFakeControlPlane();
        Files.delete(directory.resolve("kubelet"));

        assertThat(execute(endContainersAction("etcd"))).isInstanceOf(ActionResult.SuccessResult.class);

        assertThat(directory.resolve("kubelet")).exists();
    }

    @Test
    void restartsKubeletAndPrintsHintWhenContainerCannotBeStopped() throws Exception {
        installFakeControlPlane("etcd");
        installFakeCrictl("[ \"$1\" = stop ] && exit 1; echo 0123");

        assertThat(execute(endContainersAction("etcd")))
                .isInstanceOfSatisfying(
                        ActionResult.FailedResult.class,
                        failed -> assertThat(failed.failure().summary())
                                .contains(
                                        "container etcd is still running after kubelet.service was stopped",
                                        "crictl ps --label io.kubernetes.container.name=etcd, then crictl stop"
                                                + " --timeout 30 ID",
                                        "resume run r1 on the controller"));
        assertThat(directory.resolve("kubelet")).exists();
    }

    @Test
    void suggestsCrictlStopWhenContainerKeepsRunning() throws Exception {
        installFakeCrictl("echo 0123");

        assertThat(node.evaluateProbe(new ContainerStoppedProbe("etcd"), TIMEOUT))
                .isInstanceOfSatisfying(
                        ProbeResult.ProbeFailure.class,
                        found -> assertThat(found.observation())
                                .contains(
                                        "container 0123 is still running",
                                        "crictl stop --timeout 30 ID",
                                        "runbook resume"));
    }
}
