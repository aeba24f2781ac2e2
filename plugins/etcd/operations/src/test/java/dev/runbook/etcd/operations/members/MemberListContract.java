package dev.runbook.etcd.operations.members;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.api.model.ActionResult;
import dev.runbook.etcd.cluster.etcdctl.EtcdctlConnection;
import dev.runbook.etcd.cluster.etcdctl.MembershipAction;
import dev.runbook.etcd.cluster.etcdctl.MoveLeader;
import java.time.Duration;
import java.util.List;
import java.util.function.Function;

/**
 * The membership tests that every {@code Node} implementation must pass. If the desired membership already exists, the
 * action succeeds and changes nothing.
 */
public final class MemberListContract {
    private static final Duration SHORT = Duration.ofSeconds(1);

    private MemberListContract() {}

    /** Runs the membership contract tests against a host. {@code leader} is the leader's hexadecimal ID. */
    public static void check(Function<MembershipAction, ActionResult> node, EtcdctlConnection through, String leader) {
        var urls = List.of("http://127.0.0.1:1");
        var add = new AddLearner(through, "new", urls);
        var remove = new RemoveAddedMember(through, "new", urls);

        assertThat(node.apply(remove)).isInstanceOf(ActionResult.UnchangedResult.class);
        assertThat(node.apply(add)).isInstanceOf(ActionResult.SuccessResult.class);
        assertThat(node.apply(add)).isInstanceOf(ActionResult.UnchangedResult.class);
        assertThat(node.apply(new AddLearner(through, "second", List.of("http://127.0.0.1:2"))))
                .isInstanceOfSatisfying(
                        ActionResult.FailedResult.class,
                        failed -> assertThat(failed.toString()).contains("too many learner members"));
        assertThat(node.apply(new PromoteLearner(through, "new", urls, SHORT)))
                .isInstanceOfSatisfying(
                        ActionResult.FailedResult.class,
                        failed -> assertThat(failed.toString()).contains("has not caught up"));
        assertThat(node.apply(remove)).isInstanceOf(ActionResult.SuccessResult.class);
        assertThat(node.apply(remove)).isInstanceOf(ActionResult.UnchangedResult.class);
        assertThat(node.apply(new RemoveMember(through, "1234", "unknown")))
                .isInstanceOf(ActionResult.UnchangedResult.class);
        assertThat(node.apply(new MoveLeader(through, "1234", leader)))
                .isInstanceOf(ActionResult.UnchangedResult.class);
    }
}
