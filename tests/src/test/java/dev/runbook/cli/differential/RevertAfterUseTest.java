package dev.runbook.cli.differential;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.api.model.ActionResult;
import dev.runbook.cli.differential.Scenario.Step;
import dev.runbook.engine.controller.Engine;
import dev.runbook.engine.controller.planning.PlanResult;
import dev.runbook.engine.language.RunbookLoadRequest;
import dev.runbook.engine.runtime.execute.RunOutcome;
import dev.runbook.engine.runtime.journal.RunEvent;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Takes back runs after services have written data, and after others have installed packages. */
@Tag("slow")
@Order(2) // a long class
class RevertAfterUseTest {
    private final List<String> output = new CopyOnWriteArrayList<>();
    private IsolatedHost host;
    private Engine engine;
    private RunbookLoadRequest request;
    private String lastRun = "";

    @BeforeEach
    void startHost(@TempDir Path directory) throws Exception {
        host = new IsolatedHost(IsolatedHost.buildImage(directory));
        engine = host.createEngine(UnaryOperator.identity());
        request = host.writeRunbook(List.of());
    }

    @AfterEach
    void stopHost() throws Exception {
        host.close();
    }

    /** {@code /srv} is on another file system than the directories of the runs. */
    @Test
    void movesDataDirectoriesWholeAndBringsThemBack() throws Exception {
        var shop = buildPackage("shop", 1, """
            mkdir -p srv/shop/bin; echo program >srv/shop/bin/shop; echo empty >srv/shop/index
            cat >DEBIAN/postinst <<'END'
            #!/bin/sh -e
            id shop || useradd --system --no-log-init shop
            mkdir -p /var/lib/shop /etc/shop; touch /var/lib/shop/first-start /etc/shop/generated
            chown -R shop: /var/lib/shop /srv/shop /etc/shop
            END
            chmod 755 DEBIAN/postinst
            """);
        host.run("useradd --system --no-log-init earlier");
        assertSuccess(plan(install(shop)));
        // The script of the package would now choose another UID.
        host.run("userdel earlier; rm /var/lib/shop/first-start; echo entries >/srv/shop/index");
        var directories = "/var/lib/shop /srv/shop /etc/shop";
        for (var directory : directories.split(" ", -1)) {
            writeData("shop", directory);
        }
        var used = describe(directories);
        var data = describe("/var/lib/shop");

        assertSuccess(planRevert());
        assertThat(describe(findLocation("/var/lib/shop"))).isEqualTo(data);

        assertThat(apply(RevertSequencesTest.addFailingStep(requirePlan(planRevert()))))
                .isInstanceOf(RunOutcome.RolledBackOutcome.class);
        assertSuccess(planRevert());
        assertThat(describe(directories)).isEqualTo(used);

        assertSuccess(planRevert());
        assertThat(describe(findLocation("/var/lib/shop"))).isEqualTo(data);
        assertThat(host.run("find /var/lib /srv /etc -maxdepth 1 -name shop")).isEmpty();
    }

    @Test
    void refusesToRestoreUserUnlessItsDataCanComeBack() throws Exception {
        assertSuccess(plan(
                Step.of("user", "name", "app").with("home", "/srv/app").with("uid", 1500),
                Step.of("copy", "dest", "/srv/app/settings").with("content", "text")));
        writeData("app", "/srv/app");
        var used = describe("/srv/app");
        assertSuccess(planRevert());
        var location = findLocation("/srv/app");

        host.run("mv " + location + " /root/taken; mkdir -p /srv/app/new; useradd -u 1500 other");
        assertRefusal("the data of /srv/app was removed", "/srv/app was created again", "was given to other");

        host.run("mv /root/taken " + location + "; rm -r /srv/app; userdel other");
        assertSuccess(planRevert());
        assertThat(describe("/srv/app")).isEqualTo(used);
    }

    @Test
    void namesNewLocationOfHomeDirectoryInRollback() throws Exception {
        apply(plan(Step.of("user", "name", "app").with("home", "/var/lib/app"), failAfter("true")));

        assertThat(host.run("ls -A " + findLocation("/var/lib/app"))).isEqualTo(".profile");
    }

    @Test
    void refusesToRevertFileStepsWhoseDirectoriesHaveData() throws Exception {
        assertSuccess(plan(
                Step.of("file", "path", "/opt/store").with("state", "directory"),
                Step.of("unarchive", "src", "/root/release.tar")
                        .with("dest", "/data")
                        .with("remote_src", true)));
        host.run("sleep 0.02; echo rows | tee /opt/store/orders /data/conf/orders");

        assertRefusal("/opt/store/orders was added", "/data/conf/orders was added");
    }

    @Test
    void revertsPackageOnlyTogetherWithSharedFileThatUsesIt() throws Exception {
        host.run("echo 'load unix' >/etc/modules.conf");
        var module = buildPackage("module", 1, """
            printf '#!/bin/sh\\necho load module >>/etc/modules.conf\\n' >DEBIAN/postinst
            chmod 755 DEBIAN/postinst
            """);
        var edit = Step.of("command", "argv", List.of("sh", "-c", "echo '# generated' >>/etc/modules.conf"))
                .with("irreversible", true);
        assertSuccess(plan(install(module), edit));

        host.run(
                "cp -p /etc/modules.conf /root; echo load other >>/etc/modules.conf; touch -d tomorrow /etc/modules.conf");
        assertRefusal("/etc/modules.conf still has settings of the packages");

        host.run("cp -p /root/modules.conf /etc");
        assertSuccess(planRevert());
        assertThat(host.run("cat /etc/modules.conf")).isEqualTo("load unix");
        assertThat(host.run("cat " + findLocation("/etc/modules.conf"))).endsWith("# generated");
    }

    /** The steps are an upgrade, an installation and a removal. */
    @ParameterizedTest
    @CsvSource(delimiter = ';', textBlock = """
        true;  present; Depends: lib (>= 2)
        false; present; Depends: missing | feature
        true;  absent;  Conflicts: lib
        """)
    void refusesRevertThatBreaksLaterPackage(boolean isInstalled, String state, String relation) throws Exception {
        if (isInstalled) {
            host.run("dpkg -i " + buildPackage("lib", 1, ":"));
        }
        var name = state.equals("absent") ? "lib" : buildPackage("lib", 2, addField("Provides: feature"));
        assertSuccess(plan(Step.of("package", "name", name).with("state", state)));
        var earlyPlan = planRevert();
        host.run("dpkg -i " + buildPackage("till", 1, addField(relation)));
        var packages = host.run("cat /var/lib/dpkg/status");

        var outcome = apply(earlyPlan);
        assertThat(outcome).isNotInstanceOf(RunOutcome.RolledBackOutcome.class);
        assertThat(outcome.toString()).contains("the revert would break a package (till " + relation + ")");
        assertRefusal("till " + relation);
        assertThat(host.run("cat /var/lib/dpkg/status")).isEqualTo(packages);
    }

    @Test
    void revertsDependentPackagesOfOneRunDespiteUnrelatedBrokenPackage() throws Exception {
        host.run("dpkg -i " + buildPackage("lib", 1, ":"));
        assertSuccess(plan(
                install(buildPackage("lib", 2, ":")),
                install(buildPackage("till", 1, addField("Depends: lib (>= 2)")))));
        host.run("dpkg --force-depends -i " + buildPackage("other", 1, addField("Depends: missing")));

        assertSuccess(planRevert());
        assertThat(host.run("dpkg-query -W")).isEqualTo("base\t1\nlib\t1\nother\t1");

        assertSuccess(planRevert());
        assertThat(host.run("dpkg-query -W lib till")).isEqualTo("lib\t2\ntill\t1");
    }

    @Test
    void stopsRollbackThatBreaksLaterPackage() throws Exception {
        host.run("dpkg -i " + buildPackage("lib", 1, ":"));
        var till = buildPackage("till", 1, addField("Depends: lib (>= 2)"));

        try (var plan = requirePlan(plan(install(buildPackage("lib", 2, ":")), failAfter("dpkg -i " + till)))) {
            var stopped = engine.apply(plan, this::collectNote);
            assertThat(stopped.outcome().toString()).contains("ManualIntervention", "till Depends: lib (>= 2)");

            host.run("apt-get check; dpkg -P till");
            var continued = engine.rollBack(engine.findRun(stopped.run()), plan.fleet(), List.of(), this::collectNote);
            assertThat(continued.outcome()).isInstanceOf(RunOutcome.RolledBackOutcome.class);
        }
        assertThat(host.run("dpkg-query -W lib")).isEqualTo("lib\t1");
    }

    /** Builds a package in the cache of apt, and returns its path. The script runs in the tree of the package. */
    private String buildPackage(String name, int version, String script) {
        var file = "/var/cache/apt/archives/%s_%d_all.deb".formatted(name, version);
        host.run("""
            mkdir -p /root/build/DEBIAN; cd /root/build
            printf 'Package: %s\\nVersion: %d\\nArchitecture: all\\nMaintainer: x\\nDescription: x\\n' >DEBIAN/control
            %s
            dpkg-deb -Znone -b . %s; rm -r /root/build
            """.formatted(name, version, script, file));
        return file;
    }

    private static String addField(String field) {
        return "echo '" + field + "' >>DEBIAN/control";
    }

    private static Step install(String file) {
        return Step.of("package", "name", file);
    }

    private static Step failAfter(String script) {
        return Step.of("command", "argv", List.of("sh", "-c", script + "; false"))
                .with("read_only", true);
    }

    private void writeData(String account, String directory) {
        assertThat(host.tryAs(
                        account, "cd " + directory + "; mkdir tables; echo rows >tables/orders; echo log >journal"))
                .isEqualTo(new IsolatedHost.Result(0, ""));
    }

    private String describe(String directories) {
        return host.run("for each in " + directories
                + "; do cd $each; find . -printf '%p %y %m %U:%G\\n' | sort; grep -r '' . | sort; done");
    }

    /** Returns the location that the last run has printed for a path. */
    private String findLocation(String path) {
        var parts = String.join(" ", output).split(path + " is now in ", -1);
        assertThat(parts).hasSize(2);
        return parts[1].split("\\.( |$)", -1)[0];
    }

    private PlanResult plan(Step... steps) throws Exception {
        request = host.writeRunbook(List.of(steps));
        return engine.plan(request, _ -> {});
    }

    private PlanResult planRevert() throws Exception {
        return engine.planRevertFromRecords(engine.findRun(lastRun), request, _ -> {});
    }

    private static PlanResult.PreparedPlan requirePlan(PlanResult result) {
        assertThat(result).isInstanceOf(PlanResult.PreparedPlan.class);
        return (PlanResult.PreparedPlan) result;
    }

    private void assertRefusal(String... messages) throws Exception {
        assertThat(planRevert())
                .isInstanceOf(PlanResult.PreflightFailure.class)
                .asString()
                .contains(messages);
    }

    private void assertSuccess(PlanResult plan) throws Exception {
        assertThat(apply(plan)).isInstanceOf(RunOutcome.SuccessOutcome.class);
    }

    private RunOutcome apply(PlanResult planned) throws Exception {
        output.clear();
        try (var plan = requirePlan(planned)) {
            var result = engine.apply(plan, this::collectNote);
            if (result.outcome() instanceof RunOutcome.SuccessOutcome) {
                lastRun = result.run();
            }
            return result.outcome();
        }
    }

    private void collectNote(RunEvent event) {
        if (event instanceof RunEvent.ActionEnded ended
                && ended.result() instanceof ActionResult.SuccessResult success) {
            success.note().ifPresent(output::add);
        }
        if (event instanceof RunEvent.UndoEnded ended && ended.result() instanceof ActionResult.SuccessResult success) {
            success.note().ifPresent(output::add);
        }
    }
}
