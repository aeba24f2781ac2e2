package dev.runbook.cli.differential;

import dev.runbook.api.model.Problem;
import dev.runbook.cli.differential.Scenario.Step;
import dev.runbook.cli.testing.CliResult;
import dev.runbook.cli.testing.CliRunner;
import dev.runbook.engine.controller.Engine;
import dev.runbook.engine.controller.caller.RunListener;
import dev.runbook.engine.controller.caller.UsageException;
import dev.runbook.engine.controller.hosts.DefaultHostConnector;
import dev.runbook.engine.controller.planning.PlanResult;
import dev.runbook.engine.controller.store.RunStore;
import dev.runbook.engine.language.RunbookLoadRequest;
import dev.runbook.engine.language.inventory.source.InvocationEnvironment;
import dev.runbook.engine.runtime.execute.RunOutcome;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * A local host with the initial tree of a scenario. The host's shell runs in a mount namespace with its own {@code
 * /var/lib}, and finds {@code tool.sh} in place of the coreutils that change files.
 */
final class RealHost implements AutoCloseable {
    private static final List<String> TOOLS = List.of(
            "mv", "cp", "ln", "rm", "rmdir", "mkdir", "chmod", "chown", "chgrp", "touch", "sync", "dd", "install");

    /** What happens at one call of a tool. See {@code tool.sh}. */
    enum Fault {
        FAIL_BEFORE,
        FAIL_AFTER,
        KILL_CONTROLLER,
        KILL_CONTROLLER_AND_HOST
    }

    /** How an attempt to apply a runbook ended. */
    sealed interface Result {
        record Refused(List<String> problems) implements Result {}

        record Ended(RunOutcome outcome) implements Result {}

        default boolean isSuccess() {
            return this instanceof Ended(RunOutcome.SuccessOutcome _);
        }

        default boolean isRolledBack() {
            return this instanceof Ended(RunOutcome.RolledBackOutcome _);
        }
    }

    private final Site site;

    RealHost(Path parent, Scenario scenario) throws IOException {
        site = Site.create(parent);
        var tools = Files.createDirectory(resolve("bin"));
        Files.copy(Path.of("src/test/resources/differential/tool.sh"), resolve("tool.sh"));
        Files.setAttribute(resolve("tool.sh"), "unix:mode", 0755);
        for (var tool : TOOLS) {
            Files.createSymbolicLink(tools.resolve(tool), resolve("tool.sh"));
        }
        // A real container client without its daemon would delay every plan.
        for (var client : List.of("ctr", "crictl", "docker")) {
            Files.createSymbolicLink(tools.resolve(client), Path.of("/bin/false"));
        }
        Files.writeString(resolve("sudo.txt"), """
            #!/bin/sh
            while [ "$1" != -- ]; do shift; done
            shift
            # The recorded results of Ansible depend on the umask.
            umask 022
            export SITE='%s' PATH='%s':"$PATH"
            exec unshare --mount sh -ec 'mount --rbind "$SITE/lib" /var/lib; mount --bind "$0" %s; exec "$@"' '%s' "$@"
            """.formatted(site.directory(), tools, Scenario.MEMORY, site.memory()));
        // A process that another test is starting would inherit this JVM's open file, and the script could not be
        // executed.
        Site.run(
                "install",
                "-m",
                "755",
                resolve("sudo.txt").toString(),
                resolve("sudo").toString());
        Files.writeString(resolve("inventory.yml"), """
            all:
              hosts:
                host: {ansible_connection: local, ansible_become: true, ansible_become_exe: %s}
            """.formatted(resolve("sudo")));
        Site.run(resolve("sudo").toString(), "--", "sh", "-ec", "PATH=/usr/bin:/bin\n" + scenario.toSetupScript());
        injectFault(0, Fault.FAIL_BEFORE);
    }

    Site site() {
        return site;
    }

    /** Injects a fault at the given call of a tool, counted from 1. */
    void injectFault(int call, Fault fault) throws IOException {
        Files.writeString(resolve("calls"), "0\n");
        Files.writeString(resolve("fault"), call + " " + fault + "\n");
    }

    int countToolCalls() throws IOException {
        return Integer.parseInt(Files.readString(resolve("calls")).strip());
    }

    /** Returns the command at which the fault was injected. */
    String readInjectedCall() throws IOException {
        return Files.exists(resolve("injected"))
                ? Files.readString(resolve("injected")).strip()
                : "a call that was never made";
    }

    Result apply(List<Step> steps, RunListener listener) throws IOException, UsageException {
        var request = writeRunbook(site.directory(), steps);
        var problems = new ArrayList<Problem>();
        if (!(createEngine().plan(request, problems::addAll) instanceof PlanResult.PreparedPlan plan)) {
            return refusedBecauseOf(problems);
        }
        try (plan) {
            return new Result.Ended(createEngine().apply(plan, listener).outcome());
        }
    }

    /** Rolls back the only run, with new connections and from the journal alone. */
    Result rollBack(List<Step> steps) throws IOException, UsageException {
        var engine = createEngine();
        var run = engine.findRun(engine.store().listRuns().getFirst());
        try (var nodes = engine.connect(run, writeRunbook(site.directory(), steps), _ -> {})
                .orElseThrow()) {
            return new Result.Ended(
                    engine.rollBack(run, nodes, List.of(), _ -> {}).outcome());
        }
    }

    /** Runs {@code runbook apply} in a process that the injected fault kills, and then {@code runbook rollback}. */
    CliResult applyUntilKilledAndRollBack(List<Step> steps) throws IOException {
        writeRunbook(site.directory(), steps);
        var cli = new CliRunner(resolve("state"));
        var inventory = resolve("inventory.yml").toString();
        var killed = cli.runUnder(
                List.of(
                        "sh",
                        "-c",
                        "cd \"$0\" && echo $$ >controller && exec \"$@\"",
                        site.directory().toString()),
                List.of("apply", "-y", "runbook.yml", "-i", inventory));
        return killed.exitCode() == 128 + 9 ? cli.run("rollback", "-y", killed.runId(), "-i", inventory) : killed;
    }

    static RunbookLoadRequest writeRunbook(Path directory, List<Step> steps) throws IOException {
        return new RunbookLoadRequest(
                Files.writeString(directory.resolve("runbook.yml"), Scenario.toRunbook(steps)),
                List.of(directory.resolve("inventory.yml")),
                List.of(),
                Optional.empty(),
                Set.of(),
                new InvocationEnvironment(directory, directory, "root"));
    }

    static Result refusedBecauseOf(List<Problem> problems) {
        return new Result.Refused(problems.stream()
                .filter(Problem::isError)
                .map(problem -> problem.code() + ": " + problem.summary())
                .toList());
    }

    Engine createEngine() {
        return new Engine(
                RunStore.forDirectory(resolve("state")),
                DefaultHostConnector.withDefaults(site.directory()),
                Clock.systemUTC());
    }

    private Path resolve(String name) {
        return site.directory().resolve(name);
    }

    @Override
    public void close() throws IOException {
        site.close();
    }
}
