package dev.runbook.cli.differential;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.api.model.ActionResult;
import dev.runbook.api.model.Problem;
import dev.runbook.cli.differential.Scenario.Step;
import dev.runbook.cli.testing.ControlPlanes;
import dev.runbook.runner.PlanResult;
import dev.runbook.runner.UsageException;
import dev.runbook.runtime.execute.RunOutcome;
import dev.runbook.runtime.journal.RunEvent;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Checks the test kit's two rules for the time after a rollback on the steps that the kit cannot run locally. */
@Tag("slow")
@ResourceLock(ControlPlanes.NO_FLEET)
class SystemStepRollbackTest {
    private static final String ARCHIVES = "/var/cache/apt/archives/";
    private static final String INSTALL_APP = "dpkg -i " + ARCHIVES + "app_1_all.deb";
    private static final String CREATE_HOME = "install -d -o member -g member -m 700 /home/member";
    private static final String DATA = "data of the service";

    /** A step, and a service whose account writes a file between the step and the rollback. */
    record Case(Step step, String setUp, String account, String file) {}

    static List<Case> listCases() {
        var install = Step.of("package", "name", ARCHIVES + "app_2_all.deb");
        var member = Step.of("user", "name", "member");
        return List.of(
                new Case(install, ":", "service", "/var/lib/app/data"),
                new Case(install, INSTALL_APP, "service", "/var/lib/app/data"),
                // The package gives the data directory to another account.
                new Case(install, INSTALL_APP + "; chown member: /var/lib/app", "service", "/var/lib/app/data"),
                new Case(
                        Step.of("package", "name", "app").with("state", "absent"),
                        INSTALL_APP,
                        "service",
                        "/var/lib/app/data"),
                new Case(Step.of("user", "name", "app"), ":", "app", "/home/app/data"),
                new Case(member.with("uid", 1500), CREATE_HOME, "member", "/home/member/data"),
                new Case(member.with("group", "staff"), CREATE_HOME, "member", "/home/member/data"),
                new Case(
                        Step.of("user", "name", "leaver").with("state", "absent"),
                        CREATE_HOME,
                        "member",
                        "/home/member/data"),
                new Case(Step.of("group", "name", "app"), CREATE_HOME, "member", "/home/member/data"),
                new Case(
                        Step.of("group", "name", "member").with("gid", 1500),
                        CREATE_HOME,
                        "member",
                        "/home/member/data"));
    }

    @ParameterizedTest
    @MethodSource("listCases")
    void keepsDataOfServiceAndAllowsNextAttempt(Case example, @TempDir Path directory) throws Exception {
        var image = IsolatedHost.buildImage(directory);
        Tree applied;
        try (var host = new IsolatedHost(image)) {
            host.run(example.setUp());
            apply(host, List.of(example.step()), RunOutcome.SuccessOutcome.class);
            applied = host.readFiles().toTree();
        }
        try (var host = new IsolatedHost(image)) {
            host.run(example.setUp());
            var write = "setpriv --reuid=%s --regid=$(id -g %1$s) --clear-groups sh -c 'umask 077; echo %s >%s'"
                    .formatted(example.account(), DATA, example.file());
            var service = Step.of("command", "argv", List.of("sh", "-ec", write + "; exit 42"))
                    .with("read_only", true);
            var notes = apply(host, List.of(example.step(), service), RunOutcome.RolledBackOutcome.class);

            var files = host.readFilesWithRuns();
            // The restored service runs as the account that owns its directory now.
            var account = host.tryAs("root", "stat -c %U " + HostFiles.parentOf(example.file()));
            var use = account.status() == 0
                    ? host.tryAs(account.output(), "cat %s; : >>%1$s".formatted(example.file()))
                    : account;
            if (!use.equals(new IsolatedHost.Result(0, DATA))) {
                var locations = NeighbourOracle.listRetainedLocations(notes);
                assertThat(files.search(DATA + "\n"))
                        .as("the copies of the data, which the service cannot use (%s), after the notes %s", use, notes)
                        .anyMatch(copy -> notes.contains(copy) || NamedPaths.isCovered(copy, locations));
            }

            host.run("rm -f " + example.file());
            apply(host, List.of(example.step()), RunOutcome.SuccessOutcome.class);
            assertThat(host.readFiles().toTree().listDifferencesFrom(applied))
                    .as("the differences between a run after a rollback and a first run")
                    .isEmpty();
        }
    }

    /** Applies steps, and returns the notes of the undo actions. */
    private static String apply(IsolatedHost host, List<Step> steps, Class<? extends RunOutcome> expected)
            throws IOException, UsageException {
        var engine = host.createEngine(UnaryOperator.identity());
        var problems = new ArrayList<Problem>();
        if (!(engine.plan(host.writeRunbook(steps), problems::addAll) instanceof PlanResult.PreparedPlan plan)) {
            throw new AssertionError("the runbook was refused: " + problems);
        }
        var notes = new StringBuilder();
        try (plan) {
            var result = engine.apply(plan, event -> {
                if (event instanceof RunEvent.UndoEnded ended
                        && ended.result() instanceof ActionResult.SuccessResult success) {
                    success.note().ifPresent(note -> notes.append(note).append('\n'));
                }
            });
            assertThat(result.outcome()).isInstanceOf(expected);
            if (result.outcome() instanceof RunOutcome.RolledBackOutcome(var cause, var _)) {
                assertThat(cause.toString())
                        .as("the failure after the service has written")
                        .contains("status 42");
            }
        }
        return notes.toString();
    }
}
