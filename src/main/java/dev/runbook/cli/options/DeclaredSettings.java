package dev.runbook.cli.options;

import dev.runbook.api.model.CommandText;
import dev.runbook.cli.environment.CommandEnvironment;
import dev.runbook.engine.controller.caller.UsageException;
import dev.runbook.engine.crypto.BackupCryptoException;
import dev.runbook.engine.formats.io.TextFile;
import dev.runbook.etcd.history.protection.ProtectionSettings;
import dev.runbook.etcd.history.protection.RecoveryFile;
import dev.runbook.etcd.history.protection.ServiceLayout;
import dev.runbook.etcd.history.protection.Setting;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;

/** Completes a parsed command with the store and the keys that its inventory or its recovery file declares. */
public record DeclaredSettings(CommandEnvironment environment, CommandSpec command) {
    /** The file in the directory {@link Setting#CREDENTIALS} that has one assignment on each line, quoted as for a shell. */
    public static final String ENVIRONMENT_FILE = "environment";

    public static final String SSH_CONFIG_FILE = "ssh_config";

    /** The input that names the backup, for each shipped runbook that reads one. */
    private static final Map<String, String> SOURCE_INPUTS = Map.of(
            "restore.yml", "snapshot",
            "replay.yml", "snapshot",
            "drill.yml", "snapshot",
            "restore-elsewhere.yml", "backup",
            "restore-pki.yml", "backup");

    /** Returns the settings in the inventories of the command. */
    public Optional<ProtectionSettings> findInInventories() throws UsageException {
        var option = command.findOption("--inventory");
        var found = new LinkedHashSet<ProtectionSettings>();
        for (var inventory : option == null ? List.<Path>of() : option.<List<Path>>getValue()) {
            ProtectionSettings.read(environment.resolve(inventory)).ifPresent(found::add);
        }
        if (found.size() > 1) {
            throw new UsageException(
                    "several inventories define " + ProtectionSettings.VARIABLE + "; pass those of one cluster");
        }
        return found.stream().findFirst();
    }

    /** Returns the installed credentials of the store and of sudo that the environment lacks, if this user may read them. */
    public Map<String, String> readMissingVariables() throws UsageException, BackupCryptoException {
        var credentials = findInInventories()
                .flatMap(settings -> settings.find(Setting.CREDENTIALS))
                .map(Path::of);
        if (command.name().equals("protect")) {
            // A repetition writes these variables again, so it would drop any that it had not read.
            var store = Optional.ofNullable(command.findOption("--to").<String>getValue());
            if (store.isEmpty() && credentials.isEmpty()) {
                store = findRecoveryFile().map(RecoveryFile::store);
            }
            if (store.isPresent()) {
                credentials = Optional.of(ServiceLayout.ofStore(store.get()).configDirectory());
            }
        }
        var variables = credentials.map(DeclaredSettings::readVariables).orElseGet(HashMap::new);
        variables.keySet().removeAll(environment.variables().keySet());
        return variables;
    }

    private static Map<String, String> readVariables(Path credentials) {
        var file = credentials.resolve(ENVIRONMENT_FILE);
        var variables = new HashMap<String, String>();
        TextFile.readSource(file, file.toString(), _ -> {})
                .orElse("")
                .lines()
                .filter(line -> line.matches("\\w+=.*"))
                .map(line ->
                        String.join(" ", CommandText.splitCommandLine(line)).split("=", 2))
                .forEach(parts -> variables.put(parts[0], parts[1]));
        return variables;
    }

    /** A forgotten variable must not turn a command for the cluster of an inventory into one for another cluster. */
    private Optional<RecoveryFile> findRecoveryFile() throws UsageException, BackupCryptoException {
        boolean hasStore =
                findInInventories().flatMap(ProtectionSettings::findStore).isPresent();
        var identity = Mixins.find(command, BackupKeyOptions.class)
                .flatMap(options -> hasStore ? options.ageIdentityFile() : options.findIdentityFile(environment));
        return identity.isPresent() ? RecoveryFile.read(identity.get()) : Optional.empty();
    }

    /** Supplies each value that the command line omits. */
    public void apply() throws UsageException, BackupCryptoException {
        var inventory = findInInventories();
        var keys = Mixins.find(command, BackupKeyOptions.class);
        var recovery = findRecoveryFile();
        var settings = inventory.orElse(ProtectionSettings.DEFAULTS);
        if (recovery.isPresent()) {
            var own = recovery.get().toSettings();
            boolean hasSameKey = own.find(Setting.ENCRYPT_TO).equals(settings.find(Setting.ENCRYPT_TO));
            settings = settings.overrideWith(
                    hasSameKey ? own.with(Setting.ENCRYPT_TO, settings.list(Setting.ENCRYPT_TO)) : own);
        }
        var declared = settings;
        keys.ifPresent(options -> options.declared = declared);
        Mixins.find(command, BackupEncryptionOptions.class).ifPresent(options -> options.declared = declared);
        supplyStore(declared);
        if (inventory.isPresent() && command.name().equals("prune")) {
            supplyRetention(declared);
        }
        if (declared.findStore().isPresent() && Set.of("plan", "apply").contains(command.name())) {
            Mixins.find(command, RunbookTargetOptions.class)
                    .filter(RunbookTargetOptions::isShipped)
                    .ifPresent(target -> target.values.addAll(0, listInputs(target, declared)));
        }
    }

    private void supplyStore(ProtectionSettings settings) {
        var store = settings.findStore();
        for (var operand : command.positionalParameters()) {
            if (operand.paramLabel().matches("(STORE|BACKUP).*")
                    && operand.originalStringValues().isEmpty()
                    && operand.type() == String.class) {
                operand.setValue(store.orElseThrow(() -> new ParameterException(
                        command.commandLine(), "Missing required parameter: '" + operand.paramLabel() + "'")));
            }
        }
        store.ifPresent(url -> supply("--backups", url));
        var sshConfig = settings.find(Setting.CREDENTIALS)
                .map(directory -> Path.of(directory, SSH_CONFIG_FILE))
                .filter(file -> store.orElse("").startsWith("sftp://") && Files.isReadable(file));
        Mixins.find(command, ConnectionOptions.class).ifPresent(options -> options.sshConfig = sshConfig);
    }

    /** A policy on the command line replaces the declared one as a whole. */
    private void supplyRetention(ProtectionSettings settings) {
        if (command.commandLine().getParseResult().matchedOptions().stream()
                .noneMatch(option -> option.longestName().matches("--keep-(?!log).*|--max-total-gb"))) {
            supply("--keep-daily", Integer.valueOf(settings.get(Setting.KEEP_DAILY)));
            supply("--keep-weekly", Integer.valueOf(settings.get(Setting.KEEP_WEEKLY)));
        }
        supply("--keep-log", settings.get(Setting.KEEP_LOG));
    }

    private void supply(String name, Object value) {
        var option = command.findOption(name);
        if (option != null && !command.commandLine().getParseResult().hasMatchedOption(option)) {
            option.setValue(value);
        }
    }

    /** Returns the inputs that precede those of the user, which override them. */
    private static List<String> listInputs(RunbookTargetOptions target, ProtectionSettings settings) {
        var runbook = String.valueOf(target.runbook().getFileName());
        var store = settings.findStore().orElseThrow();
        var source = SOURCE_INPUTS.get(runbook);
        if (source == null) {
            return runbook.equals("backup-offsite.yml") ? listBackupInputs(store, settings) : List.of();
        }
        // `until` must not apply to a backup that the user has named, and a file or a mapping may name one.
        boolean replays = Set.of("restore.yml", "restore-elsewhere.yml").contains(runbook)
                && target.values.stream().noneMatch(value -> value.strip().matches("(?s)[@{].*|" + source + "\\s*=.*"));
        return replays ? List.of(source + "=" + store, "until=latest") : List.of(source + "=" + store);
    }

    /** Returns the inputs of the runbook {@code backup-offsite}. */
    public static List<String> listBackupInputs(String store, ProtectionSettings settings) {
        var inputs = new ArrayList<>(List.of("to=" + store));
        for (var setting : List.of(Setting.ENCRYPT_TO, Setting.SIGN_WITH, Setting.INCLUDE, Setting.STORED_ELSEWHERE)) {
            if (settings.find(setting).isPresent()) {
                inputs.add(setting.key() + "=" + String.join(",", settings.list(setting)));
            }
        }
        return inputs;
    }
}
