package dev.runbook.cli.differential;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.api.model.ActionResult;
import dev.runbook.api.model.Problem;
import dev.runbook.cli.differential.Scenario.Step;
import dev.runbook.engine.controller.caller.UsageException;
import dev.runbook.engine.controller.planning.PlanResult;
import dev.runbook.engine.runtime.execute.RunOutcome;
import dev.runbook.engine.runtime.journal.RunEvent;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Rolls back package and account steps after others have worked on the host. The first test checks the test kit's two
 * rules for the time after a rollback, because the kit cannot run these steps locally.
 */
@Tag("slow")
@Order(1) // a long class
class SystemStepRollbackTest {
    private static final String ARCHIVES = "/var/cache/apt/archives/";
    private static final String INSTALL_APP = "dpkg -i " + ARCHIVES + "app_1_all.deb";
    private static final String CREATE_HOME = "install -d -o member -g member -m 700 /home/member";
    private static final String AS_NEIGHBOUR = "setpriv --reuid=neighbour --regid=neighbour --clear-groups";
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
            var notes = apply(host, List.of(example.step(), failAfter(write)), RunOutcome.RolledBackOutcome.class);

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

    @Test
    void restoresOwnerOfAccountFileThatLaterStepHasReplaced(@TempDir Path directory) throws Exception {
        try (var host = new IsolatedHost(IsolatedHost.buildImage(directory))) {
            host.run("grpconv");
            var describe = "stat -c '%U %a %y' /etc/gshadow";
            var before = host.run(describe);
            var owner = Step.of("file", "path", "/etc/gshadow").with("owner", "member");

            apply(
                    host,
                    List.of(owner, Step.of("group", "name", "app"), failAfter(":")),
                    RunOutcome.RolledBackOutcome.class);

            assertThat(host.run(describe)).isEqualTo(before);
        }
    }

    /** The script of the package stands for anything that happens while the package manager runs. */
    @Test
    void givesAccountNothingInRollbackOfPackage(@TempDir Path directory) throws Exception {
        try (var host = new IsolatedHost(IsolatedHost.buildImage(directory))) {
            host.run("""
                mkdir -p /etc/team/private /etc/svc; chmod 700 /etc/team/private; echo secret >/etc/team/private/key
                chown neighbour: /etc/team; touch /var/mail/neighbour; chown neighbour:8 /var/mail/neighbour
                """);
            var install = buildPackage(host, """
                chown neighbour /etc/svc
                %s sh -c 'cd /etc/team; mv private old; mkdir private; chgrp neighbour /var/mail/neighbour'
                """.formatted(AS_NEIGHBOUR));

            var notes = apply(
                    host,
                    List.of(
                            install,
                            failAfter(
                                    AS_NEIGHBOUR + " sh -ec 'chmod 777 /etc/team/private /etc/svc;"
                                            + " chmod 2755 /var/mail/neighbour; touch /etc/svc/hook; chmod 666 /etc/svc/hook'")),
                    RunOutcome.RolledBackOutcome.class);

            assertThat(host.tryAs("neighbour", "cat /etc/team/private/key").output())
                    .contains("Permission denied");
            assertThat(host.run("stat -c '%u %a' /etc/svc; find /var/mail -type f -perm /6000; find /etc/svc -perm /2"))
                    .isEqualTo("0 755");
            assertThat(notes).contains("/etc/svc/hook");
        }
    }

    @Test
    void namesWorkOfAdministratorInRollbackOfPackage(@TempDir Path directory) throws Exception {
        try (var host = new IsolatedHost(IsolatedHost.buildImage(directory))) {
            host.run("echo rule >/etc/rule");
            var install = buildPackage(host, "userdel leaver; rm /etc/rule");

            var notes = apply(
                    host, List.of(install, failAfter("echo edit >/opt/pkg/conf")), RunOutcome.RolledBackOutcome.class);

            assertThat(notes).contains("/opt/pkg/conf", "The user leaver was removed", "/etc/rule was removed");
            assertThat(host.run("grep -rlx edit /var/lib/runbook /opt")).isNotEmpty();
        }
    }

    @Test
    void restoresSharedFileThatPackageAndLaterCommandHaveChanged(@TempDir Path directory) throws Exception {
        try (var host = new IsolatedHost(IsolatedHost.buildImage(directory))) {
            host.run("echo 'load unix' >/etc/modules.conf");
            var install = buildPackage(host, "echo 'load pkg' >>/etc/modules.conf; echo generated >/etc/pkg.key");
            var edit = Step.of("command", "argv", List.of("sed", "-i", "s/pkg/pkg strict/", "/etc/modules.conf"))
                    .with("undo", List.of("true"));

            var notes = apply(host, List.of(install, edit, failAfter(":")), RunOutcome.RolledBackOutcome.class);

            assertThat(host.run("cat /etc/modules.conf; ls /opt")).isEqualTo("load unix");
            assertThat(notes).contains("/etc/modules.conf is now in", "are retained in");
            assertThat(host.run("cd /var/lib/runbook/runs/*/; cat retained/step-1/etc/pkg.key; grep -rh strict path-*"))
                    .isEqualTo("generated\nload pkg strict");
        }
    }

    @Test
    void keepsPackageWhileFileThatAdministratorHasChangedUsesIt(@TempDir Path directory) throws Exception {
        try (var host = new IsolatedHost(IsolatedHost.buildImage(directory))) {
            host.run("echo 'load unix' >/etc/modules.conf");
            var install = buildPackage(host, "echo 'load pkg' >>/etc/modules.conf");
            // The time stands for an edit after the last command of the run.
            var edit = failAfter("sed -i 's/pkg/pkg strict/' /etc/modules.conf; touch -d tomorrow /etc/modules.conf");

            apply(host, List.of(install, edit), RunOutcome.ManualInterventionOutcome.class);

            assertThat(host.run("cat /etc/modules.conf /opt/pkg/conf"))
                    .isEqualTo("load unix\nload pkg strict\ndefault");
        }
    }

    @Test
    void givesNoProgramOfAccountToRootInRollbackOfUser(@TempDir Path directory) throws Exception {
        try (var host = new IsolatedHost(IsolatedHost.buildImage(directory))) {
            // This usermod lets the account replace a directory of root while the step runs.
            host.run("""
                mkdir -p /var/lib/neighbour/backup; chown neighbour: /var/lib/neighbour; cp /usr/sbin/usermod /root/usermod
                cat >/root/wrapper <<'END'
                #!/bin/sh
                %s sh -c 'cd /var/lib/neighbour; mv backup old; mkdir backup'
                exec /root/usermod "$@"
                END
                chmod 755 /root/wrapper; mount --bind /root/wrapper /usr/sbin/usermod
                """.formatted(AS_NEIGHBOUR));

            var notes = apply(
                    host,
                    List.of(
                            Step.of("user", "name", "neighbour")
                                    .with("comment", "new")
                                    .with("create_home", false),
                            failAfter("/root/usermod -c newer neighbour; " + AS_NEIGHBOUR
                                    + " sh -ec 'cd /var/lib/neighbour/backup; touch program; chmod 4755 program'")),
                    RunOutcome.RolledBackOutcome.class);

            assertThat(host.run("find /var/lib/neighbour -uid 0 -perm /4000")).isEmpty();
            assertThat(notes).contains("The entry of neighbour in /etc/passwd was changed again");
        }
    }

    @Test
    void restoresSecretToNewFileAfterCommandHasMadeOldFilePublic(@TempDir Path directory) throws Exception {
        try (var host = new IsolatedHost(IsolatedHost.buildImage(directory))) {
            host.run("echo secret >/etc/app.conf; chmod 600 /etc/app.conf");
            // The second name stands for a descriptor that another user has opened.
            var publish = Step.of(
                            "command",
                            "argv",
                            List.of(
                                    "sh",
                                    "-ec",
                                    "cd /etc; echo public >app.conf; chmod 644 app.conf; ln app.conf open"))
                    .with("changes", List.of("/etc/app.conf"));

            apply(host, List.of(publish, failAfter(":")), RunOutcome.RolledBackOutcome.class);

            assertThat(host.run("cat /etc/app.conf /etc/open")).isEqualTo("secret\npublic");
        }
    }

    /** Builds a package with the configuration file {@code /opt/pkg/conf}, and returns the step that installs it. */
    private static Step buildPackage(IsolatedHost host, String script) {
        host.run("""
            mkdir -p /root/pkg/DEBIAN /root/pkg/opt/pkg; cd /root/pkg; echo default >opt/pkg/conf
            printf 'Package: pkg\\nVersion: 1\\nArchitecture: all\\nMaintainer: x\\nDescription: x\\n' >DEBIAN/control
            echo /opt/pkg/conf >DEBIAN/conffiles
            cat >DEBIAN/postinst <<'END'
            #!/bin/sh
            %s
            END
            chmod 755 DEBIAN/postinst; dpkg-deb -Znone -b . /root/pkg.deb
            """.formatted(script));
        return Step.of("package", "name", "/root/pkg.deb");
    }

    private static Step failAfter(String script) {
        return Step.of("command", "argv", List.of("sh", "-ec", script + "; exit 42"))
                .with("read_only", true);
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
