package dev.runbook.cli.demo;

import dev.runbook.cli.environment.CommandEnvironment;
import dev.runbook.cli.options.RunbookTargetOptions;
import dev.runbook.cli.options.ShippedFileLocator;
import dev.runbook.cli.terminal.AbstractCommand;
import dev.runbook.cli.terminal.ExitCode;
import dev.runbook.cli.terminal.Terminal;
import dev.runbook.engine.controller.caller.UsageException;
import dev.runbook.engine.language.RunbookLoadRequest;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.ServiceLoader;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** The {@code runbook demo} command. */
@Command(
        name = "demo",
        description =
                "Backs up three etcd members, makes a change, restores the backup, and shows the result. In a source"
                        + " checkout the members run in containers. In the installed package they are simulated.")
public final class DemoCommand extends AbstractCommand {
    /** The key that the demo writes before the backup. */
    public static final String BEFORE = "/registry/configmaps/default/written-before-the-snapshot";

    /** The key that the demo writes after the backup. */
    public static final String AFTER = "/registry/configmaps/default/written-after-the-snapshot";

    @Option(
            names = "--install",
            description = "Install and start a container engine before the demo, using the fleet/setup script in this"
                    + " repository. Requires root on Debian.")
    boolean install;

    @Option(
            names = "--kubernetes",
            description = "Use a real kubeadm cluster in containers, delete a namespace, and restore it. Takes several"
                    + " minutes.")
    boolean kubernetes;

    @Option(
            names = "--simulate",
            description =
                    "Use simulated hosts. Takes a few seconds. This is the default if no container engine is running.")
    boolean simulate;

    public DemoCommand(CommandEnvironment environment) {
        super(environment);
    }

    @Override
    protected ExitCode execute(Terminal terminal) throws UsageException, IOException, InterruptedException {
        var simulated = new SimulatedDemo(terminal, new ShippedFileLocator(environment).installationDirectory());
        if (simulate) {
            if (kubernetes) {
                throw new UsageException("--kubernetes starts a real cluster and cannot be combined with --simulate");
            }
            return simulated.run();
        }
        var containers = ServiceLoader.load(ContainerDemo.class).findFirst();
        if (containers.isEmpty()) {
            var reason = "this package does not include the container demo";
            if (install || kubernetes) {
                throw new UsageException(reason + "\nhint: run `./runbook demo" + (install ? " --install" : "")
                        + (kubernetes ? " --kubernetes" : "") + "` in a source checkout, or `" + readCommandName()
                        + " demo --simulate` here");
            }
            terminal.printNote("Using simulated nodes, because " + reason + ".");
            return simulated.run();
        }
        if (install && !installContainerEngine()) {
            return ExitCode.PREFLIGHT;
        }
        var demo = containers.get();
        if (demo.isContainerEngineRunning()) {
            return kubernetes ? demo.runKubernetesDemo(terminal) : demo.runEtcdDemo(terminal);
        }
        var hint = "hint: to install and start Docker on Debian, run `" + readCommandName() + " demo --install"
                + (kubernetes ? " --kubernetes" : "") + "` as root";
        if (kubernetes) {
            terminal.printNote("runbook: no container engine is running");
            terminal.printNote(hint);
            return ExitCode.PREFLIGHT;
        }
        terminal.printNote("Using simulated nodes, because no container engine is running.");
        terminal.printNote(hint);
        return simulated.run();
    }

    private boolean installContainerEngine() throws IOException, InterruptedException {
        var setup = environment
                .forChildProcesses()
                .createProcessBuilder(new ShippedFileLocator(environment)
                        .installationDirectory()
                        .resolve("fleet/setup")
                        .toString())
                .inheritIO()
                .start();
        return setup.waitFor() == 0;
    }

    /** Builds a request to run a shipped runbook with one {@code name=value} variable. */
    public static RunbookLoadRequest buildRequest(
            CommandEnvironment environment, String runbook, List<Path> inventories, String value) {
        return RunbookTargetOptions.buildRequest(
                environment,
                new ShippedFileLocator(environment).runbookDirectory().resolve(runbook),
                inventories,
                List.of(value));
    }

    /** Returns the command name for hints: {@code runbook} if installed, or {@code ./runbook} in a source checkout. */
    private String readCommandName() {
        return environment.variables().getOrDefault("RUNBOOK_CALLED", "runbook");
    }
}
