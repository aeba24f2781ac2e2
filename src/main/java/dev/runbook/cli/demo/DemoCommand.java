package dev.runbook.cli.demo;

import dev.runbook.cli.options.OutputOptions;
import dev.runbook.cli.options.ShippedFiles;
import dev.runbook.cli.options.TargetOptions;
import dev.runbook.cli.terminal.CalledName;
import dev.runbook.cli.terminal.ExitCode;
import dev.runbook.cli.terminal.Terminal;
import dev.runbook.cli.terminal.UsageError;
import dev.runbook.load.Request;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.ServiceLoader;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code runbook demo}. */
@Command(
        name = "demo",
        mixinStandardHelpOptions = true,
        description =
                "Backs up three etcd members, makes a change, restores the backup, and shows the result. In a source"
                        + " checkout the members run in containers. In the installed package they are simulated.")
public final class DemoCommand implements Callable<Integer> {
    /** The key that the demo writes before the backup. */
    public static final String BEFORE = "/registry/configmaps/default/written-before-the-snapshot";

    /** The key that the demo writes after the backup. */
    public static final String AFTER = "/registry/configmaps/default/written-after-the-snapshot";

    @Option(
            names = "--install",
            description = "First install and start a container engine, as root on Debian (runs fleet/setup).")
    boolean install;

    @Option(
            names = "--kubernetes",
            description =
                    "Use a real kubeadm cluster in containers: delete a namespace, and get it back with a restore."
                            + " Takes several minutes.")
    boolean kubernetes;

    @Option(
            names = "--simulate",
            description =
                    "Use simulated nodes, which takes a few seconds. The default if no container engine is running.")
    boolean simulate;

    @Mixin
    OutputOptions output = new OutputOptions();

    @Override
    public Integer call() throws Exception {
        return show(Terminal.ofProcess(output)).number();
    }

    private ExitCode show(Terminal terminal) throws UsageError, IOException, InterruptedException {
        var simulated = new SimulatedDemo(terminal, ShippedFiles.home());
        if (simulate) {
            if (kubernetes) {
                throw new UsageError("--kubernetes starts a real cluster and cannot be combined with --simulate");
            }
            return simulated.show();
        }
        var containers = ServiceLoader.load(ContainerDemo.class).findFirst();
        if (containers.isEmpty()) {
            var reason = "this package does not include the demo on containers";
            if (install || kubernetes) {
                throw new UsageError(reason + "\nhint: run `./runbook demo" + (install ? " --install" : "")
                        + (kubernetes ? " --kubernetes" : "") + "` in a source checkout, or `" + CalledName.text()
                        + " demo --simulate` here");
            }
            terminal.note("Using simulated nodes, because " + reason + ".");
            return simulated.show();
        }
        if (install && !installEngine()) {
            return ExitCode.PREFLIGHT;
        }
        var demo = containers.get();
        if (demo.isEngineRunning()) {
            return kubernetes ? demo.showKubernetes(terminal) : demo.showEtcd(terminal);
        }
        var hint = "hint: as root on Debian, `" + CalledName.text() + " demo --install"
                + (kubernetes ? " --kubernetes" : "") + "` installs and starts Docker";
        if (kubernetes) {
            terminal.note("runbook: no container engine is running");
            terminal.note(hint);
            return ExitCode.PREFLIGHT;
        }
        terminal.note("Using simulated nodes, because no container engine is running.");
        terminal.note(hint);
        return simulated.show();
    }

    private static boolean installEngine() throws IOException, InterruptedException {
        var setup = new ProcessBuilder(
                        ShippedFiles.home().resolve("fleet/setup").toString())
                .inheritIO()
                .start();
        return setup.waitFor() == 0;
    }

    /** Returns the request to run a shipped runbook with one {@code name=value} variable. */
    public static Request request(Path home, String runbook, List<Path> inventories, String value) {
        return TargetOptions.request(
                home.resolve("runbooks").resolve(runbook), inventories, List.of(value), Optional.empty(), List.of());
    }
}
