package dev.runbook.cli.schedule;

import dev.runbook.cli.environment.CommandEnvironment;
import dev.runbook.cli.options.RunbookTargetOptions;
import dev.runbook.cli.options.ShippedFileLocator;
import dev.runbook.cli.options.SkipUnreachableOptions;
import dev.runbook.cli.terminal.AbstractCommand;
import dev.runbook.cli.terminal.ExitCode;
import dev.runbook.cli.terminal.Terminal;
import dev.runbook.engine.controller.caller.UsageException;
import dev.runbook.engine.language.PrerequisiteRunbook;
import dev.runbook.engine.language.RunbookLoadResult;
import dev.runbook.engine.language.RunbookLoader;
import dev.runbook.engine.language.catalog.Catalog;
import dev.runbook.etcd.backup.BackupName;
import dev.runbook.etcd.backup.schedule.CronJobManifestRenderer;
import dev.runbook.etcd.backup.schedule.CrontabRenderer;
import dev.runbook.etcd.backup.schedule.InvalidScheduleException;
import dev.runbook.etcd.backup.schedule.ScheduledRun;
import dev.runbook.etcd.backup.schedule.SystemdTimerRenderer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
        name = "render",
        description = "Validates a runbook with its inventories and inputs, and prints the systemd, cron or Kubernetes"
                + " configuration to apply it on a schedule. Does not install anything.")
final class RenderScheduleCommand extends AbstractCommand {
    @ArgGroup(multiplicity = "1")
    SchedulerType scheduler = new SchedulerType();

    @Mixin
    final RunbookTargetOptions target = new RunbookTargetOptions(environment);

    @Mixin
    SkipUnreachableOptions completeness = new SkipUnreachableOptions();

    @Mixin
    final ScheduleOptions schedule = new ScheduleOptions(environment);

    @Option(
            names = "--image",
            paramLabel = "IMAGE",
            description = "With --kubernetes, a container image that has runbook on its PATH.")
    @Nullable
    String image;

    @Option(
            names = "--clusters",
            paramLabel = "DIR",
            description =
                    "With --kubernetes, a directory that contains one inventory file per cluster. Each cluster gets a"
                            + " separate run, which also uses the inventories from -i.")
    @Nullable
    Path clusters;

    @Option(
            names = "--ship",
            description =
                    "With --systemd, render the service for `runbook backups ship` instead. Omit the runbook and --at,"
                            + " and pass the inputs of backup-offsite.")
    boolean ships;

    /** The scheduler that starts the runs. Exactly one must be selected. */
    static final class SchedulerType {
        @Option(names = "--systemd", required = true, description = "Render a systemd service and timer.")
        boolean systemd;

        @Option(names = "--cron", required = true, description = "Render a file for /etc/cron.d.")
        boolean cron;

        @Option(names = "--kubernetes", required = true, description = "Render a CronJob.")
        boolean kubernetes;
    }

    RenderScheduleCommand(CommandEnvironment environment) {
        super(environment);
    }

    @Override
    protected ExitCode execute(Terminal terminal) throws UsageException {
        if (scheduler.kubernetes != (image != null) || (clusters != null && !scheduler.kubernetes)) {
            throw new UsageException(
                    scheduler.kubernetes
                            ? "--kubernetes requires --image IMAGE, a container image that has runbook on its PATH"
                            : "--image and --clusters require --kubernetes; for systemd or cron, render a separate"
                                    + " schedule for each inventory");
        }
        if (ships && (!scheduler.systemd || schedule.hasTimes())) {
            throw new UsageException("--ship renders a service that runs all the time; pass --systemd, and omit --at");
        }
        var clusterInventories = clusters == null ? List.<Path>of() : listInventories(clusters);
        var loaded = loadAndValidateRunbook(terminal, clusterInventories);
        if (loaded.isEmpty()) {
            return ExitCode.BAD_INPUT;
        }
        var exposed = ScheduledCommandLine.findSecrets(target.values, loaded.get());
        if (!exposed.isEmpty()) {
            terminal.printProblems(exposed);
            return ExitCode.BAD_INPUT;
        }
        try {
            schedule.writeFiles(
                    terminal,
                    ships ? renderShipper(loaded.get()) : renderScheduleFiles(loaded.get(), clusterInventories));
        } catch (PodFiles.RefusedException e) {
            terminal.printProblems(List.of(e.problem));
            return ExitCode.BAD_INPUT;
        } catch (InvalidScheduleException e) {
            throw new UsageException(String.valueOf(e.getMessage()));
        }
        return ExitCode.DONE;
    }

    /** Validates the runbook for every cluster, as the scheduled runs will. Returns empty on any error. */
    private Optional<RunbookLoadResult.LoadedRunbook> loadAndValidateRunbook(
            Terminal terminal, List<Path> clusterInventories) throws UsageException {
        var request = ships
                ? target.buildRequest(new ShippedFileLocator(environment).resolveRunbook("backup-offsite"))
                : target.buildRequest();
        Optional<RunbookLoadResult.LoadedRunbook> last = Optional.empty();
        for (int index = 0; index < Math.max(1, clusterInventories.size()); index++) {
            var inventories = new ArrayList<>(target.inventories());
            inventories.addAll(clusterInventories.isEmpty() ? List.of() : List.of(clusterInventories.get(index)));
            var loaded = new RunbookLoader(Catalog.installed()).load(request.withInventories(inventories));
            switch (loaded) {
                case RunbookLoadResult.LoadedRunbook ok -> {
                    terminal.printProblems(ok.warnings());
                    last = Optional.of(ok);
                }
                case RunbookLoadResult.LoadFailure failed
                when PrerequisiteRunbook.findRunbookThatCreatesMissingInput(request, failed)
                        .isPresent() -> last = failed.partialResult();
                case RunbookLoadResult.LoadFailure(var problems, var _) -> {
                    terminal.printProblems(problems);
                    return Optional.empty();
                }
            }
        }
        return last;
    }

    private ScheduledRun buildScheduledRun(RunbookLoadResult.LoadedRunbook loaded) throws UsageException {
        var inventory = Optional.ofNullable(clusters)
                .or(() -> target.inventories().stream().findFirst());
        var commandLine = new ScheduledCommandLine(environment);
        return new ScheduledRun(
                schedule.resolveName(ScheduledCommandLine.buildScheduleName(target.runbook(), inventory)),
                loaded.runbook().name().replaceAll("\\s+", " "),
                commandLine.toAbsolutePath(new ShippedFileLocator(environment).findLauncher()),
                commandLine.toAbsolutePath(target.runbook()),
                target.inventories().stream().map(commandLine::toAbsolutePath).toList(),
                commandLine.resolveValues(target.values, loaded),
                ScheduledCommandLine.buildApplyOptions(target.buildRequest(), completeness.strict),
                scheduler.systemd ? schedule.validateSystemdCalendarExpression() : schedule.times(),
                schedule.zone(),
                schedule.runTimeout());
    }

    private Map<String, String> renderShipper(RunbookLoadResult.LoadedRunbook backup)
            throws UsageException, InvalidScheduleException {
        var commandLine = new ScheduledCommandLine(environment);
        var store = String.valueOf(backup.inputs().get("to"));
        var words = new ArrayList<>(List.of(
                commandLine.toAbsolutePath(new ShippedFileLocator(environment).findLauncher()),
                "backups",
                "ship",
                store));
        target.inventories().forEach(path -> words.addAll(List.of("-i", commandLine.toAbsolutePath(path))));
        if (backup.inputs().get("encrypt_to") instanceof List<?> recipients) {
            recipients.forEach(key -> words.addAll(List.of("--encrypt-to", String.valueOf(key))));
        }
        var key = Objects.toString(backup.inputs().get("sign_with"), "");
        if (!key.isEmpty()) {
            words.addAll(List.of("--sign-with", key));
        }
        var name = ScheduledCommandLine.buildScheduleName("ship-" + BackupName.parseClusterName(store));
        return SystemdTimerRenderer.renderShipper(schedule.resolveName(name), words);
    }

    private Map<String, String> renderScheduleFiles(
            RunbookLoadResult.LoadedRunbook loaded, List<Path> clusterInventories)
            throws UsageException, InvalidScheduleException, PodFiles.RefusedException {
        var run = buildScheduledRun(loaded);
        if (image != null) {
            var paths = clusterInventories.stream()
                    .map(new ScheduledCommandLine(environment)::toAbsolutePath)
                    .toList();
            var sources = new PodFiles(environment, target.buildRequest(), loaded).collect(clusterInventories);
            return new CronJobManifestRenderer(run, image, paths, sources).render();
        }
        return scheduler.systemd ? SystemdTimerRenderer.render(run) : CrontabRenderer.render(run);
    }

    /** Lists the inventory files in a directory, in the same order as the shell script in the CronJob's pod. */
    private static List<Path> listInventories(Path clusters) throws UsageException {
        try (var files = Files.list(clusters)) {
            var inventories = files.filter(Files::isRegularFile)
                    .filter(file -> !String.valueOf(file.getFileName()).startsWith("."))
                    .sorted()
                    .toList();
            if (inventories.isEmpty()) {
                throw new UsageException(
                        "--clusters " + clusters + " contains no files; add an inventory file for each cluster");
            }
            return inventories;
        } catch (IOException e) {
            throw new UsageException("cannot read --clusters " + clusters + ": " + e);
        }
    }
}
