package dev.runbook.cli.schedule;

import dev.runbook.api.model.Problem;
import dev.runbook.cli.environment.CommandEnvironment;
import dev.runbook.cli.inventory.AnsibleVaultPasswordLoader;
import dev.runbook.cli.options.BackupKeyOptions;
import dev.runbook.cli.options.ConnectionOptions;
import dev.runbook.cli.options.RunbookTargetOptions;
import dev.runbook.cli.options.ShippedFileLocator;
import dev.runbook.cli.options.SkipUnreachableOptions;
import dev.runbook.cli.options.UnresolvedPathConverter;
import dev.runbook.cli.terminal.AbstractCommand;
import dev.runbook.cli.terminal.ExitCode;
import dev.runbook.cli.terminal.Terminal;
import dev.runbook.engine.controller.caller.UsageException;
import dev.runbook.engine.controller.planning.RunbookValidator;
import dev.runbook.engine.crypto.AgeDecryptionKeys;
import dev.runbook.engine.formats.io.TextFile;
import dev.runbook.engine.language.PrerequisiteRunbook;
import dev.runbook.engine.language.RunbookLoadRequest;
import dev.runbook.engine.language.RunbookLoadResult;
import dev.runbook.engine.language.RunbookLoader;
import dev.runbook.engine.language.catalog.Catalog;
import dev.runbook.engine.language.inventory.InventoryHost;
import dev.runbook.engine.language.inventory.sops.AgeIdentities;
import dev.runbook.engine.language.inventory.vault.AnsibleVaultPasswordProvider;
import dev.runbook.etcd.backup.BackupName;
import dev.runbook.etcd.backup.schedule.CronJobManifestRenderer;
import dev.runbook.etcd.backup.schedule.CrontabRenderer;
import dev.runbook.etcd.backup.schedule.InvalidScheduleException;
import dev.runbook.etcd.backup.schedule.JobUser;
import dev.runbook.etcd.backup.schedule.ScheduledRun;
import dev.runbook.etcd.backup.schedule.SystemdTimerRenderer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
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

    @Option(
            names = "--vault-password-file",
            converter = UnresolvedPathConverter.class,
            paramLabel = "FILE",
            description = "A file that contains the Ansible Vault password for the runs. Can be repeated.")
    List<Path> vaultPasswordFiles = new ArrayList<>();

    @Mixin
    BackupKeyOptions keys = new BackupKeyOptions();

    private final ScheduledCommandLine commandLine = new ScheduledCommandLine(environment);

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
    protected ExitCode execute(Terminal terminal) throws UsageException, IOException {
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
        var request = buildRequest();
        var read = new LinkedHashSet<Path>();
        var runs = ScopedValue.where(
                        TextFile.READ_LISTENER,
                        file -> read.add(
                                environment.resolve(file).toAbsolutePath().normalize()))
                .call(() -> loadRuns(terminal, request, clusterInventories));
        if (runs.isEmpty()) {
            return ExitCode.BAD_INPUT;
        }
        var exposed = ScheduledCommandLine.findSecrets(target.values, runs.getLast());
        if (!exposed.isEmpty()) {
            terminal.printProblems(exposed);
            return ExitCode.BAD_INPUT;
        }
        try {
            var needs = new JobNeeds();
            for (var run : runs) {
                needs.add(run, request.environment());
            }
            schedule.writeFiles(terminal, render(request, runs.getLast(), needs, read, clusterInventories));
        } catch (RefusedException e) {
            terminal.printProblems(List.of(e.problem));
            return ExitCode.BAD_INPUT;
        } catch (InvalidScheduleException e) {
            throw new UsageException(String.valueOf(e.getMessage()));
        }
        return ExitCode.DONE;
    }

    /** Returns a request that has only the passwords and keys that the job will have. */
    private RunbookLoadRequest buildRequest() {
        var request = ships
                ? target.buildRequest(new ShippedFileLocator(environment).resolveRunbook("backup-offsite"))
                : target.buildRequest();
        var passwords = new ConnectionOptions(environment);
        passwords.vaultPasswordFiles.addAll(vaultPasswordFiles);
        var identity = keys.ageIdentityFile();
        AgeIdentities identities = identity.isEmpty()
                ? AgeIdentities.NONE
                : () -> new AgeIdentities.SearchResult(AgeDecryptionKeys.read(identity.get()), List.of("--identity"));
        return request.withAnsibleSetting("ANSIBLE_PRIVATE_KEY_FILE", JobNeeds.NO_KEY.toString())
                .with(
                        vaultPasswordFiles.isEmpty()
                                ? AnsibleVaultPasswordProvider.NONE
                                : new AnsibleVaultPasswordLoader(passwords))
                .with(identities);
    }

    /** Validates the runbook for every cluster, as the scheduled runs will. Returns an empty list on any error. */
    private static List<RunbookLoadResult.LoadedRunbook> loadRuns(
            Terminal terminal, RunbookLoadRequest request, List<Path> clusterInventories) {
        var runs = new ArrayList<RunbookLoadResult.LoadedRunbook>();
        for (int index = 0; index < Math.max(1, clusterInventories.size()); index++) {
            var inventories = new ArrayList<>(request.inventories());
            inventories.addAll(clusterInventories.isEmpty() ? List.of() : List.of(clusterInventories.get(index)));
            var own = request.withInventories(inventories);
            switch (new RunbookLoader(Catalog.installed()).load(own)) {
                case RunbookLoadResult.LoadedRunbook ok -> {
                    // Only the expansion of a playbook reads its roles and its files of variables.
                    var problems = ok.runbook().hasAnsibleContent()
                            ? new RunbookValidator(Catalog.installed())
                                    .validate(own)
                                    .problems()
                            : ok.warnings();
                    terminal.printProblems(problems);
                    if (problems.stream().anyMatch(Problem::isError)) {
                        return List.of();
                    }
                    runs.add(ok);
                }
                case RunbookLoadResult.LoadFailure failed
                when PrerequisiteRunbook.findRunbookThatCreatesMissingInput(request, failed)
                        .isPresent() -> failed.partialResult().ifPresent(runs::add);
                case RunbookLoadResult.LoadFailure(var problems, var _) -> {
                    terminal.printProblems(problems);
                    return List.of();
                }
            }
        }
        return List.copyOf(runs);
    }

    private Map<String, String> render(
            RunbookLoadRequest request,
            RunbookLoadResult.LoadedRunbook loaded,
            JobNeeds needs,
            Set<Path> read,
            List<Path> clusterInventories)
            throws UsageException, InvalidScheduleException, RefusedException, IOException {
        var pod = new PodFiles(environment, request, loaded);
        var files = new JobFiles(
                scheduler.kubernetes
                        ? Optional.empty()
                        : Optional.of(scheduler.cron ? JobUser.UNDER_CRON : JobUser.UNDER_SYSTEMD));
        var launcher = commandLine.toAbsolutePath(new ShippedFileLocator(environment).findLauncher());
        var command = new ArrayList<String>();
        // Unlike --identity, the variable also applies to encrypted inventory variables.
        keys.ageIdentityFile()
                .ifPresent(file -> command.addAll(List.of("env", "RUNBOOK_AGE_IDENTITY=" + require(file, needs))));
        command.add(scheduler.kubernetes ? "runbook" : launcher);
        command.addAll(
                ships
                        ? buildShipArguments(request, loaded)
                        : buildApplyArguments(
                                request, loaded, needs, pod.findShippedName().filter(_ -> scheduler.kubernetes)));
        vaultPasswordFiles.forEach(file -> command.addAll(List.of("--vault-password-file", require(file, needs))));
        var replacedKey = files.findKeyToReplace(needs, !ships);
        replacedKey.ifPresent(_ -> command.addAll(List.of("-e", JobNeeds.KEY_VARIABLE + "=" + ScheduledRun.SSH_KEY)));

        var configMap = scheduler.kubernetes ? pod.listConfigMapFiles(clusterInventories) : List.<String>of();
        var privateFiles = files.selectPrivateFiles(
                needs, ScheduledCommandLine.findLocalPaths(loaded).values(), command);
        var inPlace = new LinkedHashSet<>(read);
        inPlace.add(Path.of(launcher));
        request.inventories().forEach(path -> inPlace.add(request.environment().resolvePath(path.toString())));
        inPlace.removeIf(file -> needs.files.contains(file) || file.toString().endsWith(".cfg") || !Files.exists(file));
        files.requireReadable(inPlace);
        var run = new ScheduledRun(
                schedule.resolveName(
                        ships
                                ? ScheduledCommandLine.buildScheduleName("ship-"
                                        + BackupName.parseClusterName(
                                                String.valueOf(loaded.inputs().get("to"))))
                                : ScheduledCommandLine.buildScheduleName(
                                        request.runbook(),
                                        Optional.ofNullable(clusters)
                                                .or(() -> request.inventories().stream()
                                                        .findFirst()))),
                ships
                        ? "Ship the log of etcd to a store"
                        : loaded.runbook().name().replaceAll("\\s+", " "),
                command,
                privateFiles,
                files.listNewDirectories(needs),
                ships ? "" : scheduler.systemd ? schedule.validateSystemdCalendarExpression() : schedule.times(),
                schedule.zone(),
                schedule.runTimeout());
        replacedKey.ifPresent(key -> terminal()
                .printNote("The job cannot read " + key + ", which " + JobNeeds.KEY_VARIABLE
                        + " names. It uses the KEY from its setup instructions instead."));
        if (image != null) {
            return new CronJobManifestRenderer(
                            run,
                            image,
                            clusterInventories.stream()
                                    .map(commandLine::toAbsolutePath)
                                    .toList(),
                            configMap)
                    .render();
        }
        return scheduler.cron
                ? CrontabRenderer.render(run)
                : ships ? SystemdTimerRenderer.renderDaemon(run) : SystemdTimerRenderer.render(run);
    }

    /** Records that the job needs a file, and returns its absolute path. */
    private String require(Path file, JobNeeds needs) {
        var path = RunbookTargetOptions.toInvocationEnvironment(environment).resolvePath(file.toString());
        needs.files.add(path);
        return path.toString();
    }

    private List<String> buildApplyArguments(
            RunbookLoadRequest request,
            RunbookLoadResult.LoadedRunbook loaded,
            JobNeeds needs,
            Optional<String> nameInImage) {
        var words =
                new ArrayList<>(List.of("apply", nameInImage.orElse(commandLine.toAbsolutePath(request.runbook()))));
        request.inventories().forEach(path -> words.addAll(List.of("-i", commandLine.toAbsolutePath(path))));
        for (var value : commandLine.resolveValues(target.values, loaded)) {
            words.addAll(List.of(
                    "-e", value.startsWith("@") ? "@" + require(Path.of(value.substring(1)), needs) : value));
        }
        words.addAll(ScheduledCommandLine.buildApplyOptions(request, completeness.strict));
        keys.passphraseFile().ifPresent(file -> words.addAll(List.of("--passphrase-file", require(file, needs))));
        keys.allowedSigners().ifPresent(file -> words.addAll(List.of("--allowed-signers", require(file, needs))));
        words.add("--yes");
        return words;
    }

    private List<String> buildShipArguments(RunbookLoadRequest request, RunbookLoadResult.LoadedRunbook backup)
            throws UsageException {
        var withoutValues = RunbookLoader.loadInventory(request.withValues(List.of()))
                .inventory()
                .hosts();
        if (target.hasFilters()
                || !withoutValues.stream()
                        .map(InventoryHost::connectionSettings)
                        .toList()
                        .equals(backup.inventory().hosts().stream()
                                .map(InventoryHost::connectionSettings)
                                .toList())) {
            throw new UsageException(
                    "the shipper takes its hosts and their settings only from the inventory; move the ansible_ variables of -e there, and omit --limit, --unreachable and the tags");
        }
        var words = new ArrayList<>(
                List.of("backups", "ship", String.valueOf(backup.inputs().get("to"))));
        request.inventories().forEach(path -> words.addAll(List.of("-i", commandLine.toAbsolutePath(path))));
        if (backup.inputs().get("encrypt_to") instanceof List<?> recipients) {
            recipients.forEach(key -> words.addAll(List.of("--encrypt-to", String.valueOf(key))));
        }
        ScheduledCommandLine.findLocalPaths(backup)
                .values()
                .forEach(key -> words.addAll(List.of("--sign-with", key.toString())));
        return words;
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
