package dev.runbook.cli.protect;

import com.google.common.base.Stopwatch;
import dev.runbook.api.model.SuggestedCommand;
import dev.runbook.cli.apply.ApplyWorkflow;
import dev.runbook.cli.inventory.BackupStoreConnector;
import dev.runbook.cli.inventory.CliHostConnector;
import dev.runbook.cli.inventory.ClusterSession;
import dev.runbook.cli.options.BackupKeyOptions;
import dev.runbook.cli.options.ConnectionOptions;
import dev.runbook.cli.options.RunbookTargetOptions;
import dev.runbook.cli.options.ShippedFileLocator;
import dev.runbook.cli.terminal.AtomicFile;
import dev.runbook.cli.terminal.ExitCode;
import dev.runbook.cli.terminal.ReportCollector;
import dev.runbook.cli.terminal.StateDirectory;
import dev.runbook.cli.terminal.Terminal;
import dev.runbook.engine.controller.caller.UsageException;
import dev.runbook.engine.crypto.BackupCryptoException;
import dev.runbook.engine.formats.io.TemporaryDirectory;
import dev.runbook.engine.formats.io.TextFile;
import dev.runbook.etcd.backup.schedule.InvalidScheduleException;
import dev.runbook.etcd.backup.schedule.JobUser;
import dev.runbook.etcd.cluster.facts.ClusterFacts;
import dev.runbook.etcd.cluster.facts.MemberConfigSource;
import dev.runbook.etcd.cluster.facts.gather.ClusterFactCollector;
import dev.runbook.etcd.cluster.lineage.ClusterSide;
import dev.runbook.etcd.history.protection.ProtectionSettings;
import dev.runbook.etcd.history.protection.ProtectionStatus;
import dev.runbook.etcd.history.protection.ServiceLayout;
import dev.runbook.etcd.history.protection.Setting;
import dev.runbook.etcd.history.protection.VerdictFormatter;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/** Checks the cluster and the store, installs the service in an ordinary run, and waits until it has proved its work. */
record Installer(Terminal terminal, BackupStoreConnector stores, List<Path> inventories, boolean assumeYes) {
    private static final Duration POLL_INTERVAL = Duration.ofMillis(250);
    private static final Duration PROGRESS_INTERVAL = Duration.ofSeconds(15);

    ExitCode install(ProtectionSettings given) throws IOException, UsageException, InterruptedException {
        var environment = terminal.environment();
        if (!"root".equals(System.getProperty("user.name")) || !Files.isDirectory(Path.of("/run/systemd/system"))) {
            throw new UsageException(
                    "this command installs a systemd service, so run it as root on a machine with systemd."
                            + " With sudo, use `sudo -E` to keep the credentials of the store. In a container, use --foreground");
        }
        var url = given.findStore().orElseThrow();
        var layout = ServiceLayout.ofStore(url);
        var installed = ProtectionSettings.read(layout.inventory());
        var connections = stores.connections();
        var selected = ClusterSession.selectHosts(terminal, inventories, connections, ServiceFiles.GROUPS);
        if (selected.isEmpty()) {
            return ExitCode.BAD_INPUT;
        }
        var merged = installed.orElse(ProtectionSettings.DEFAULTS).overrideWith(given);
        var keys = Keys.select(
                merged,
                installed,
                stores.keys().findIdentityFile(environment),
                environment.resolve(Path.of(layout.cluster() + "-recovery.txt")).toAbsolutePath());
        var renderer = new ServiceFiles(layout, connections, selected.get());
        var allowed = new ArrayList<>(merged.list(Setting.ALLOW));
        boolean mayExpire = allowed.remove(StoreCheck.BACKUPS_EXPIRE);
        if (mayExpire && allowed.isEmpty()) {
            // That answer applies to this run, and must not replace the codes that the drills need.
            installed.ifPresent(own -> allowed.addAll(own.list(Setting.ALLOW)));
        }
        var settings = renderer.complete(merged.with(Setting.ALLOW, allowed), keys);
        var directory = requireUsableByService(url);
        var facts = examineCluster(connections, selected.get());
        if (facts.isEmpty()) {
            return ExitCode.PREFLIGHT;
        }
        // The examination has added any host key that the operator has accepted.
        var files = renderer.render(settings, keys);
        var access = new BackupStoreConnector(BackupKeyOptions.ofDeclared(settings), connections);
        try (var store = access.openStore(url)) {
            var check = new StoreCheck(store, settings, environment.clock().instant());
            var signers = keys.toSigner().toAllowedSigners();
            check.requireSameCluster(facts.get().findCurrent(), signers);
            if (!mayExpire && installed.filter(settings::prunesLike).isEmpty()) {
                check.requireNoExpiry(signers);
            }
        }
        var code =
                isInstalled(layout, files) && directory.filter(Files::notExists).isEmpty()
                        ? ExitCode.DONE
                        : apply(layout, files, directory, settings, keys);
        if (code == ExitCode.DONE) {
            code = prove(layout, access, settings, keys);
            describeRecovery(layout, keys, facts.get());
        }
        return code;
    }

    /** Returns the directory of a store on this machine. */
    private static Optional<Path> requireUsableByService(String url) throws IOException, UsageException {
        try {
            if (url.startsWith("file://")) {
                var directory = Path.of(url.substring("file://".length()));
                JobUser.UNDER_SYSTEMD.requireDestination(directory);
                return Optional.of(directory);
            }
            for (var file : Pattern.compile("[?&](?:ca|key)=([^&]+)")
                    .matcher(url)
                    .results()
                    .toList()) {
                JobUser.UNDER_SYSTEMD.requireReadable(Path.of(file.group(1)).toAbsolutePath());
            }
            return Optional.empty();
        } catch (InvalidScheduleException e) {
            throw new UsageException(String.valueOf(e.getMessage()));
        }
    }

    /** Prints why not, unless every host answers and the cluster has a leader. */
    private Optional<ClusterFacts> examineCluster(ConnectionOptions connections, ClusterSession.SelectedHosts selected)
            throws UsageException {
        try (var fleet = new CliHostConnector(connections).open(selected.hosts())) {
            var result = ClusterFactCollector.collectFacts(
                    fleet, selected.groups(), terminal.environment().clock());
            terminal.printProblems(result.unreachable());
            if (result.unreachable().isEmpty()
                    && result.facts()
                            .findCurrent()
                            .current()
                            .filter(ClusterSide::hasLeader)
                            .isPresent()) {
                return Optional.of(result.facts());
            }
        }
        terminal.printNote("runbook: the service needs a cluster with a leader, and a login to every host; run "
                + SuggestedCommand.of("doctor").withInventory().inBackticks() + ". Nothing was changed.");
        return Optional.empty();
    }

    private boolean isInstalled(ServiceLayout layout, List<ServiceFile> files) throws IOException {
        for (var file : files) {
            if (!file.isInstalled()) {
                return false;
            }
        }
        return ServiceLayout.isReady(
                        layout.runtimeDirectory(),
                        terminal.environment().clock().instant())
                && Files.exists(layout.unitFile()
                        .resolveSibling("multi-user.target.wants")
                        .resolve(layout.unitFile().getFileName()));
    }

    private ExitCode apply(
            ServiceLayout layout,
            List<ServiceFile> files,
            Optional<Path> storeDirectory,
            ProtectionSettings settings,
            Keys keys)
            throws IOException, UsageException {
        var environment = terminal.environment();
        terminal.printText("Settings:");
        settings.with(Setting.HEARTBEAT, List.of()).formatLines().forEach(line -> terminal.printText("  " + line));
        var shipped = new ShippedFileLocator(environment);
        var script =
                shipped.runbookDirectory().resolve("files/await-protection.sh").toAbsolutePath();
        var runbook = new InstallRunbook(layout, files, storeDirectory, script);
        try (var directory = TemporaryDirectory.create(environment::printWarningAtExit)) {
            var file = Files.writeString(directory.ensureExists().resolve("protect.yml"), runbook.render());
            var inputs = file.resolveSibling("secrets.yml");
            AtomicFile.writePrivate(inputs, runbook.renderInputs());
            var workflow = new ApplyWorkflow(
                    ReportCollector.none(terminal, environment.clock()),
                    new StateDirectory(environment).openRunStore());
            workflow.setWorkAfterConfirmation(_ -> keys.save());
            return workflow.apply(
                    RunbookTargetOptions.buildRequest(
                            environment,
                            file,
                            List.of(shipped.installationDirectory().resolve("runbooks/files/localhost.yml")),
                            List.of("@" + inputs)),
                    new ConnectionOptions(environment),
                    new ApplyWorkflow.ApplySettings(assumeYes, false, true));
        }
    }

    /** Has the service drill if the verdict needs that, or if the recovery file is untested. Prints the verdict. */
    private ExitCode prove(ServiceLayout layout, BackupStoreConnector access, ProtectionSettings settings, Keys keys)
            throws IOException, UsageException, InterruptedException {
        var clock = terminal.environment().clock();
        var url = settings.findStore().orElseThrow();
        var verdict =
                ProtectionStatus.read(access, url, settings, clock.instant()).verdict();
        var failure = "";
        boolean hasDrilled = verdict.risk().isEmpty()
                && verdict.store()
                        .findLastDrill()
                        .orElseThrow()
                        .at()
                        .isAfter(Files.getLastModifiedTime(
                                        layout.configDirectory().resolve("signing.key"))
                                .toInstant());
        if (!hasDrilled
                && (keys.recovery().isPresent()
                        || settings.find(Setting.IDENTITY).isPresent())) {
            terminal.printNote(
                    "Waiting for a drill" + (keys.recovery().isPresent() ? " that uses only the recovery file." : ".")
                            + " The drill replays the log, and restores the result into a temporary cluster on one host.");
            failure = requestDrill(
                    layout,
                    keys.recovery().isPresent()
                            ? TextFile.read(keys.file(), keys.file().toString(), BackupCryptoException::ofKeyFile)
                            : "");
            verdict = ProtectionStatus.read(access, url, settings, clock.instant())
                    .verdict();
        }
        if (!failure.isEmpty()) {
            terminal.printNote("runbook: the drill has failed, and the service keeps running:");
            failure.lines().forEach(terminal::printNote);
        }
        terminal.printText("");
        terminal.printText(new VerdictFormatter(verdict, url).formatLines(clock.instant()));
        return failure.isEmpty() && verdict.risk().isEmpty() ? ExitCode.DONE : ExitCode.STUCK;
    }

    /** Returns why the drill has failed, or an empty text. The runtime directory is in memory, and vanishes with the service. */
    private String requestDrill(ServiceLayout layout, String recovery) throws IOException, InterruptedException {
        var request = layout.runtimeDirectory().resolve(ServiceLayout.DRILL_REQUEST);
        var result = request.resolveSibling(ServiceLayout.DRILL_RESULT);
        // The service could replace a file in its own directory with a link before the owner changes.
        var part = Files.createTempFile(layout.runtimeDirectory().getParent(), ".runbook-", ".part");
        try {
            Files.deleteIfExists(result);
            Files.setOwner(Files.writeString(part, recovery), Files.getOwner(layout.runtimeDirectory()));
            Files.move(part, request, StandardCopyOption.ATOMIC_MOVE);
            var watch = Stopwatch.createStarted();
            var nextNote = PROGRESS_INTERVAL;
            while (Files.exists(request) && !Files.exists(result)) {
                Thread.sleep(POLL_INTERVAL);
                if (watch.elapsed().compareTo(nextNote) >= 0) {
                    terminal.printNote("  The drill is still running after " + nextNote.toSeconds() + " s.");
                    nextNote = nextNote.plus(PROGRESS_INTERVAL);
                }
            }
            try (var text = Files.newInputStream(result, LinkOption.NOFOLLOW_LINKS)) {
                return new String(text.readAllBytes(), StandardCharsets.UTF_8);
            }
        } catch (NoSuchFileException _) {
            return "the service has stopped; `journalctl -u " + layout.name() + "` shows why";
        } finally {
            Files.deleteIfExists(part);
        }
    }

    private void describeRecovery(ServiceLayout layout, Keys keys, ClusterFacts facts) {
        var lines = new ArrayList<>(List.of(""));
        if (keys.recovery().isPresent()) {
            lines.add("Move " + keys.file()
                    + " to a safe place away from this machine, and keep the store's credentials there too.");
            lines.add("Without that file, the backups are lost with this machine.");
        }
        var inventory = List.of(layout.inventory().toString());
        lines.add("To check the protection: "
                + SuggestedCommand.of("backups", "status")
                        .withInventories(inventory)
                        .format(SuggestedCommand.Invocation.NONE));
        lines.add("To restore the last write: "
                + SuggestedCommand.of("apply", "restore")
                        .withInventories(inventory)
                        .format(SuggestedCommand.Invocation.NONE));
        if (facts.hosts().values().stream()
                .flatMap(host -> host.member().stream())
                .anyMatch(member -> !(member.source() instanceof MemberConfigSource.StaticPodSource))) {
            lines.add(
                    "`restore-elsewhere` rebuilds only kubeadm clusters with stacked etcd. After a loss of these hosts, install etcd on new ones first, and then run `restore`.");
        }
        terminal.printText(lines);
    }
}
