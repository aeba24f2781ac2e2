package dev.runbook.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.cli.testing.ControlPlanes;
import dev.runbook.cli.testing.FleetGuard;
import dev.runbook.cli.testing.RunbookText;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;

/** Restores on a kubeadm cluster while kubelets, nodes and sessions misbehave, and with unusual settings. */
@Tag("thorough")
@Tag("fleet")
@Tag("kubernetes")
@ExtendWith(FleetGuard.class)
@ResourceLock(ControlPlanes.STACKED_FLEET)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@SuppressWarnings("NullAway.Init") // set before every test
class DisruptionsStackedTest {
    private static final String MANIFEST = "/etc/kubernetes/manifests/etcd.yaml";

    private FaultProof proof;

    @BeforeAll
    void start(@TempDir Path folder) {
        proof = FaultProof.on(ControlPlanes.stacked(), folder);
    }

    private static InjectedFault failureBeforeVerification() {
        return InjectedFault.inStep(
                "a command fails when every member has started",
                "cp3",
                FaultsStackedTest.VERIFY,
                "exit 3",
                InjectedFault.INJECTION,
                "status:  3");
    }

    /** A kubelet that starts while no API server answers removes no pod, so the run must not wait for the kubelet. */
    @Test
    void rollsBackWhenKubeletsAreKeptAndOneIsRestarted(@TempDir Path folder) {
        var restart = InjectedFault.injection("cp2", "systemctl restart kubelet; sleep 2");
        proof.failsAndRollsBack(
                failureBeforeVerification()
                        .withRunbook(
                                text -> text.replace("      grace: 1s\n", "      grace: 1s\n      keep_kubelet: true\n")
                                        .before(FaultsStackedTest.STOP, restart)),
                folder);
    }

    /** The node boots with its member's manifest in place and no API server anywhere. */
    @Test
    void rollsBackWhenANodeLosesPower(@TempDir Path folder) {
        var node = proof.controlPlane().fleet().node("cp1");
        proof.rollsBack(failureBeforeVerification().runbook().apply(proof.runbook()), folder, running -> {
            running.awaitStep("start-etcd");
            node.kill();
            node.start();
        });
    }

    @Test
    void completesAlthoughAKubeletHangs(@TempDir Path folder) {
        var hang = InjectedFault.injection("cp2", "pkill -STOP -x kubelet");
        proof.completes(proof.runbook().before(FaultsStackedTest.STOP_API, hang), folder, _ -> {});
    }

    /** etcd refuses a setting that is both a flag and a variable, so the run must edit the variables. */
    @Test
    void restoresPodsThatAreConfiguredByVariables(@TempDir Path folder) {
        var cluster = proof.controlPlane();
        cluster.onEach(node -> node.exec("""
            cp -p %1$s /root/etcd.yaml.flags
            awk '
                /^    - --/ {
                    flag = $0; sub(/^    - --/, "", flag)
                    name = flag; sub(/=.*/, "", name); value = flag; sub(/^[^=]*=/, "", value)
                    gsub(/-/, "_", name)
                    env = env "    - name: ETCD_" toupper(name) "\\n      value: \\"" value "\\"\\n"
                    next
                }
                /^    image:/ { print "    env:"; printf env }
                { print }' %1$s >/root/etcd.yaml.variables
            """.formatted(MANIFEST)).require("write the flags as variables"));
        try {
            replaceManifests("/root/etcd.yaml.variables");

            proof.completes(RunbookText.shipped("restore.yml"), folder, _ -> {});

            assertThat(cluster.onEach(node -> node.exec("grep -A 1 'name: ETCD_INITIAL_CLUSTER$' " + MANIFEST)
                                    .require("read the variable"))
                            .values())
                    .allSatisfy(variable -> assertThat(variable).contains("cp1=https", "cp2=https", "cp3=https"));
        } finally {
            replaceManifests("/root/etcd.yaml.flags");
        }
    }

    /** Stops every member first, because a member that has not restarted yet would pass the health check. */
    private void replaceManifests(String source) {
        var cluster = proof.controlPlane();
        cluster.onEach(node -> node.exec("rm " + MANIFEST + "; while pgrep -x etcd >/dev/null; do sleep 0.2; done")
                .require("stop etcd"));
        cluster.onEach(
                node -> node.exec("cp -p " + source + " /root/etcd.yaml.new && mv /root/etcd.yaml.new " + MANIFEST)
                        .require("replace the manifest"));
        cluster.awaitSettled();
    }
}
