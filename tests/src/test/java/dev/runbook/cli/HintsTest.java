package dev.runbook.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.cli.testing.CliRunner;
import dev.runbook.cli.testing.CommandsInSource;
import dev.runbook.cli.testing.SourceTexts;
import dev.runbook.engine.language.catalog.Catalog;
import dev.runbook.engine.language.schema.JsonSchemas;
import dev.runbook.etcd.history.protection.ProtectionStatus;
import dev.runbook.etcd.history.protection.Setting;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

/**
 * Checks that every command, option, field, input and problem code mentioned in a message or in a guide for operators
 * exists. The tests in the package {@code hints} follow the suggested commands.
 */
@Tag("slow")
class HintsTest {
    /** Matches the documentation pages that contain commands for users to run. The CI examples have their own test. */
    private static final Pattern OPERATOR_GUIDE = Pattern.compile("docs/(tutorial|how-to/(?!use-in-ci|install).*"
            + "|reference/(problem-codes|availability|metrics|kubeadm-config|progress-output|exit-codes"
            + "|doctor|restore|interrupted-runs))\\.md");

    private static final CommandLine CLI = Main.buildCommandLine(CliRunner.createEnvironment());

    /** Matches a runbook command in a code span or in the next steps printed at the end of a run. */
    private static final Pattern INVOCATION = Pattern.compile("(?:`|next: |or: |[Tt]ry:? |then: )runbook ([^`;]*)");

    private static final Pattern OPTION = Pattern.compile("(?<![\\w-])(--[a-z][a-z-]+|-[a-zA-Z](?![\\w-]))");

    /** The options of other tools, such as etcd, Kubernetes, kubectl, k3s, crictl, sops and shell commands. */
    private static final Set<String> THIRD_PARTY_OPTIONS = Set.of(
            "--now",
            "--system",
            "--home-dir",
            "--shell",
            "--print-architecture",
            "--replicas",
            "--ignore-daemonsets",
            "--service-account-key-file",
            "--service-account-private-key-file",
            "--service-account-signing-key-file",
            "--property",
            "--strip",
            "--strip-components",
            "--no-same-owner",
            "--no-same-permissions",
            "--numeric-owner",
            "--wildcards",
            "--no-anchored",
            "-j",
            "--prefix",
            "--scope",
            "--controllers",
            "--etcd-prefix",
            "--root-dir",
            "--patches",
            "--pod-manifest-path",
            "--clusterrole",
            "--user",
            "--field-manager",
            "--server-side",
            "--for",
            "--cluster",
            "--command-timeout",
            "--peer-urls",
            "--long",
            "--data-dir",
            "--name",
            "--control-plane",
            "--encryption-provider-config",
            "--initial-cluster",
            "--initial-cluster-state",
            "--initial-cluster-token",
            "--initial-advertise-peer-urls",
            "--listen-client-urls",
            "--listen-peer-urls",
            "--listen-metrics-urls",
            "--advertise-client-urls",
            "--cert-file",
            "--key-file",
            "--trusted-ca-file",
            "--peer-cert-file",
            "--peer-key-file",
            "--peer-trusted-ca-file",
            "--client-cert-auth",
            "--peer-client-cert-auth",
            "--snapshot-count",
            "--advertise-address",
            "--client-ca-file",
            "--etcd-servers",
            "--etcd-servers-overrides",
            "--secure-port",
            "--leader-elect",
            "--config-file",
            "--skip-hash-check",
            "--list",
            "--yaml",
            "--output",
            "--type",
            "--bump-revision",
            "--mark-compacted",
            "--wal-dir",
            "--feature-gates",
            "--force-new-cluster",
            "--recover-from",
            "--auto-compaction-retention",
            "--etcd-compaction-interval",
            "--quota-backend-bytes",
            "--heartbeat-interval",
            "--election-timeout",
            "--hostname-override",
            "--node-ip",
            "--provider-id",
            "--kubeconfig",
            "--kubeconfig-dir",
            "--config",
            "--cluster-reset",
            "--cluster-reset-restore-path",
            "--label",
            "--timeout",
            "--no-password",
            "--from-file",
            "--from-env-file",
            "-a",
            "-l",
            "-lf",
            "-x",
            "-u",
            "-p",
            "-9",
            "-f",
            "-c");

    private static Set<String> allOptions() {
        var options = new LinkedHashSet<String>();
        collectOptions(CLI, options);
        return options;
    }

    private static void collectOptions(CommandLine command, Set<String> options) {
        command.getCommandSpec().options().forEach(option -> options.addAll(Arrays.asList(option.names())));
        command.getSubcommands().values().forEach(each -> collectOptions(each, options));
    }

    private static List<SourceTexts.Text> allTexts() throws IOException {
        var texts = new ArrayList<>(SourceTexts.messages());
        // Skip strings that contain only command-line options, because such strings are input for a parser rather than
        // messages.
        texts.removeIf(text -> Arrays.stream(text.text().split(" ", -1)).allMatch(word -> word.startsWith("-")));
        for (var document : SourceTexts.documents()) {
            if (OPERATOR_GUIDE.matcher(document.file()).matches()) {
                document.text().lines().forEach(line -> texts.add(new SourceTexts.Text(document.file(), line)));
            }
        }
        return texts;
    }

    @Test
    void hintsContainOnlyValidCommands() throws IOException {
        var errors = new ArrayList<String>();
        int calls = 0;
        for (var text : allTexts()) {
            var matcher = INVOCATION.matcher(text.text());
            while (matcher.find()) {
                calls++;
                findInvocationErrors(matcher.group(1)).forEach(reason -> errors.add(text + ": " + reason));
            }
        }
        assertThat(errors).isEmpty();
        assertThat(calls).isGreaterThan(50);
    }

    /** A command in a plain string lacks the inventory, the connection options and the plugins of the invocation. */
    @Test
    void buildsEveryConnectingCommandWithSuggestedCommand() throws IOException {
        assertThat(CommandsInSource.scanMainCode().spelledOut())
                .as("commands that must be built with SuggestedCommand")
                .isEmpty();
    }

    @Test
    void distinguishesSpelledOutCommandsFromNamesHelpAndBuiltCommands() throws IOException {
        var found = CommandsInSource.scan(List.of(new SourceTexts.Text("Sample.java", """
            @Command(footer = "runbook doctor root@cp1")
            class Sample {
                String name = "`runbook revert` and `runbook runs clean` do not apply";
                String split = "on " + host + ", use `runbook" + " unlock " + host + "`";
                String format = "runbook resume %s".formatted(run);
                String option = "add `--from-node a -i INVENTORY`";
                String built = SuggestedCommand.apply("rejoin").withInputs("member=" + host).inBackticks();
            }
            """)));

        assertThat(found.spelledOut())
                .extracting(SourceTexts.Text::text)
                .containsExactly(
                        "on VALUE, use `runbook unlock VALUE`",
                        "runbook resume %s",
                        "add `--from-node a -i INVENTORY`");
        assertThat(found.built())
                .extracting(SourceTexts.Text::text)
                .containsExactly("`runbook apply rejoin -i INVENTORY -e member=VALUE`");
    }

    private static List<String> findInvocationErrors(String call) {
        CommandLine command = CLI;
        var errors = new ArrayList<String>();
        var words = call.strip().split("\\s+", -1);
        int index = 0;
        // A hint can list alternative commands separated by "|", as in `runbook plan|apply`, so check each of them.
        for (var first : words[0].split("\\|", -1)) {
            if (!CLI.getSubcommands().containsKey(first) && !first.startsWith("-")) {
                errors.add("no command " + first);
            }
        }
        while (index < words.length
                && command.getSubcommands().containsKey(words[index].split("\\|", -1)[0])) {
            command = Objects.requireNonNull(
                    command.getSubcommands().get(words[index].split("\\|", -1)[0]));
            index++;
        }
        // A quoted value can contain the options of another program.
        var options = OPTION.matcher(
                String.join(" ", List.of(words).subList(index, words.length)).replaceAll("[= ]'[^']*'", ""));
        while (options.find()) {
            if (command.getCommandSpec().findOption(options.group(1)) == null) {
                errors.add(command.getCommandSpec().qualifiedName() + " has no option " + options.group(1));
            }
        }
        return errors;
    }

    @Test
    void mentionsOnlyExistingOptionsInMessages() throws IOException {
        var known = allOptions();
        var errors = new ArrayList<String>();
        for (var text : allTexts()) {
            var spans = text.file().endsWith(".md") ? findCodeSpans(text.text()) : List.of(text.text());
            for (var span : spans) {
                var matcher = Pattern.compile("(?<![\\w-])--[a-z][a-z-]+").matcher(span);
                while (matcher.find()) {
                    if (!known.contains(matcher.group()) && !THIRD_PARTY_OPTIONS.contains(matcher.group())) {
                        errors.add(text + ": " + matcher.group());
                    }
                }
            }
        }
        assertThat(errors).isEmpty();
    }

    /** Checks names with underscores: step fields, inputs of shipped runbooks, inventory variables and metrics. */
    @Test
    void messagesReferOnlyToFieldsThatExist() throws IOException {
        var known = JsonSchemas.generateRunbookSchema(Catalog.installed()) + JsonSchemas.generateInventorySchema();
        try (var runbooks = Files.list(CliRunner.home().resolve("runbooks"))) {
            for (var runbook : runbooks.filter(Files::isRegularFile).toList()) {
                known += Files.readString(runbook);
            }
        }
        known += Files.readString(
                CliRunner.home().resolve("plugins/etcd/history/src/test/resources/backup/metrics.prom"));
        known += ProtectionStatus.renderMetrics(List.of(), Instant.EPOCH);
        known += Stream.of(Setting.values()).map(Setting::key).toList();
        var others = Set.of(
                "known_hosts",
                "authorized_keys",
                "host_paths",
                "ignore_errors",
                "backup_file",
                "start_time",
                "stop_time",
                "sshd_config",
                // Options of sudo.
                "log_input",
                "log_output",
                "log_stdin",
                "log_stdout",
                "log_servers",
                "use_pty",
                "command_timeout",
                // Ansible variables that are not in the inventory schema.
                "ansible_become_exe",
                "ansible_become_flags",
                "ansible_ssh_executable",
                "ansible_paramiko_proxy_command",
                "ansible_ssh_private_key_passphrase",
                "host_vars",
                "group_vars",
                "etcd_data_dir",
                "etcd_member",
                "etcd_version",
                // Not runbook variables: kube_node is an inventory group, and vip_interface is a kube-vip setting.
                "kube_node",
                "vip_interface",
                // Query parameters in S3 store URLs.
                "kms_key",
                "path_style",
                // Variables of Ansible tasks.
                "runbook_undo",
                "runbook_checkpoint",
                // Keywords of Ansible tasks.
                "changed_when",
                "check_mode",
                "include_tasks",
                "signed_by",
                // A user's variable in an example.
                "db_password");
        var errors = new ArrayList<String>();
        for (var text : allTexts()) {
            if (text.file().matches("engine/(jinja|interpreter)/.*|plugins/ansible/.*")) {
                // These messages name the filters of Jinja, the methods of Python and the keywords of Ansible.
                continue;
            }
            // Skip names that start with rb_, because they belong to the shell scripts that run on hosts.
            var matcher = Pattern.compile("(?<![\\w/$.])(?!rb_)[a-z]+(?:_[a-z]+)+(?![\\w(])")
                    .matcher(text.text());
            while (matcher.find()) {
                if (!known.contains(matcher.group()) && !others.contains(matcher.group())) {
                    errors.add(text + ": " + matcher.group());
                }
            }
        }
        assertThat(errors).isEmpty();
    }

    private static List<String> listDocumentedProblemCodes() throws IOException {
        return Files.readAllLines(CliRunner.home().resolve("docs/reference/problem-codes.md")).stream()
                .filter(line -> line.startsWith("## "))
                .map(line -> line.substring("## ".length()))
                .toList();
    }

    @Test
    void documentsOnlyExistingProblemCodes() throws IOException {
        var sources = String.join("\n", SourceTexts.sources());
        assertThat(listDocumentedProblemCodes())
                .contains("run-is-active", "unreadable-journal")
                .filteredOn(code -> !sources.contains('"' + code + '"'))
                .isEmpty();
    }

    /**
     * Matches a problem code in the source code, either as an argument of a call that creates a problem or as a
     * constant.
     */
    private static final Pattern PROBLEM_CODE = Pattern.compile("(?:Problem\\.(?:at|onHost|onCommandLine)|[."
            + " (](?:problem|refuse|reject|(?:build|create|report|to)Problem|unreadable)|new Refused|new"
            + " Problem)\\(\\s*(?:[^\"();]|\\([^()]*\\)){0,90}?\"([a-z]+(?:-[a-z0-9]+)*)\"\\s*,"
            + "|(?m:^)\\s*\"([a-z]+(?:-[a-z]+)+)\",\n|(?:CODE|MISSING|OPAQUE|NO_SAFETY_SNAPSHOT) = \"([a-z-]+)\"");

    /**
     * Words that match the problem code pattern but are not problem codes: step types, binaries, groups, script
     * arguments and HTML attributes.
     */
    private static final Set<String> FALSE_POSITIVES = Set.of("""
        action-failed aria-hidden aria-label aria-labelledby control-plane cri-dockerd data-name
        docker-compose dumb-init kube-apiserver kube-controller-manager kube-master kube-scheduler lxc-execute lxc-start missing no-store raw-protobuf same-origin systemd-nspawn
        replace-member restore-lost-quorum temporary-cluster
        """.split("\\s"));

    /** To document a problem code, add it to its codes file and regenerate the page with ProblemCodeReferenceTest. */
    @Test
    void documentsEveryProblemCode() throws IOException {
        var documented = listDocumentedProblemCodes();
        var steps = Catalog.installed().names();
        var missing = new TreeSet<String>();
        int codes = 0;
        for (var source : SourceTexts.sources()) {
            var matcher = PROBLEM_CODE.matcher(source);
            while (matcher.find()) {
                for (int group = 1; group <= matcher.groupCount(); group++) {
                    var code = matcher.group(group);
                    if (code != null
                            && !FALSE_POSITIVES.contains(code)
                            && !steps.contains(code)
                            && !isLintRuleName(source, code)) {
                        codes++;
                        if (!documented.contains(code)) {
                            missing.add(code);
                        }
                    }
                }
            }
        }
        assertThat(missing).isEmpty();
        assertThat(codes).isGreaterThan(150);
    }

    /** Matches a call that builds the command for a shipped runbook, and captures the name of the runbook. */
    private static final Pattern SUGGESTED_RUNBOOK =
            Pattern.compile("\\bformatApply(?:Command)?\\((?:[\\s\\w.()]+,)?\\s*\"([^\"]+)\"");

    @Test
    void suggestsOnlyShippedRunbooks() throws IOException {
        var names = new TreeSet<String>();
        for (var source : SourceTexts.sources()) {
            SUGGESTED_RUNBOOK.matcher(source).results().forEach(match -> names.add(match.group(1)));
        }

        assertThat(names)
                .contains("install-etcdutl", "restore-lost-quorum", "make-room")
                .allSatisfy(name ->
                        assertThat(CliRunner.shippedRunbook(name + ".yml")).exists());
    }

    private static final Pattern BUILT_ETCDCTL_COMMAND =
            Pattern.compile("EtcdctlHints\\.formatCommand\\([^\"]*\"([^\"]*)\"");

    /** Returns the etcdctl commands that messages build with connection options, without these options. */
    private static List<SourceTexts.Text> findBuiltEtcdctlCommands() throws IOException {
        return SourceTexts.sourcesByFile().stream()
                .flatMap(source -> BUILT_ETCDCTL_COMMAND
                        .matcher(source.text())
                        .results()
                        .map(match -> new SourceTexts.Text(
                                source.file(), "etcdctl " + match.group(1).strip())))
                .toList();
    }

    /** Matches commands that change a host, a cluster or a file, and captures the command without the binary name. */
    private static final Pattern MUTATING_COMMAND =
            Pattern.compile("(?:systemctl|etcdctl|kubectl|kubeadm|ssh-keygen|runbook) ((?:start|stop|restart)"
                    + " [a-z]+|(?:member|alarm|auth|user|downgrade) (?!list)[a-z-]+|delete [a-z]+|certs renew|init"
                    + " phase|-R|unlock|rollback|revert)|\\b(kill -9|ansible-inventory|chattr -i)\\b");

    /** The commands whose hints state when the command is safe, or for which the command itself checks that. */
    private static final Set<String> REVIEWED_MUTATING_COMMANDS = Set.of(
            "-R",
            "alarm disarm",
            "ansible-inventory",
            "auth enable",
            "chattr -i",
            "delete node",
            "delete pod",
            "downgrade cancel",
            "kill -9",
            "member promote",
            "member remove",
            "member update",
            "restart etcd",
            "restart kubelet",
            "revert",
            "rollback",
            "start containerd",
            "start etcd",
            "start kubelet",
            "unlock");

    /** A hint must be harmless if the operator has misjudged the situation, so a new kind of change needs a review. */
    @Test
    void suggestsOnlyReviewedMutatingCommands() throws IOException {
        var commands = new TreeSet<String>();
        var texts = new ArrayList<>(SourceTexts.messages());
        texts.addAll(findBuiltEtcdctlCommands());
        for (var text : texts) {
            var matcher = MUTATING_COMMAND.matcher(text.text());
            while (matcher.find()) {
                commands.add(Objects.requireNonNullElse(matcher.group(1), matcher.group(2)));
            }
        }
        assertThat(commands)
                .as("commands that change something. Say in the hint when a new one is safe, and then list it")
                .contains("member remove", "unlock")
                .isSubsetOf(REVIEWED_MUTATING_COMMANDS);
    }

    /** A path to a shipped runbook works only in a checkout, whereas the bare name works in every directory. */
    @Test
    void refersToShippedRunbooksByNameInsteadOfPath() throws IOException {
        var texts = allTexts();
        var files = new ArrayList<>(List.of(CliRunner.home().resolve("README.md")));
        for (var directory : List.of("runbooks", "inventory")) {
            try (var found = Files.list(CliRunner.home().resolve(directory))) {
                found.filter(Files::isRegularFile).forEach(files::add);
            }
        }
        for (var file : files) {
            Files.readAllLines(file).forEach(line -> texts.add(new SourceTexts.Text(file.toString(), line)));
        }
        var path = Pattern.compile("(?<!\\]\\()runbooks/[a-z-]+\\.yml(?!\\]\\()|-i inventory/simulated");
        var name =
                Pattern.compile("(?:`|/|try: |^#? *)runbook (?:apply|plan|validate|prove) +([a-z][a-z-]*)(?=[ `]|$)");
        var errors = new ArrayList<String>();
        for (var text : texts) {
            if (path.matcher(text.text()).find()) {
                errors.add(text.toString());
            }
            name.matcher(text.text())
                    .results()
                    .map(match -> match.group(1))
                    .filter(each -> !each.equals("show") && !Files.exists(CliRunner.shippedRunbook(each + ".yml")))
                    .forEach(each -> errors.add(text + ": no shipped runbook " + each));
        }
        assertThat(errors).isEmpty();
    }

    /** Secrets must not appear on a command line, because every user on the machine can read command lines with ps. */
    @Test
    void neverSuggestsPassingSecretsOnCommandLine() throws IOException {
        var secret = Pattern.compile(
                "-e\\s*'?\"?\\{?\"?[\\w.]*(password|passphrase|secret|token)\\w*\"?\\s*[=:]|--password[ =]|sshpass",
                Pattern.CASE_INSENSITIVE);
        var errors = new ArrayList<String>();
        for (var text : allTexts()) {
            if (secret.matcher(text.text()).find()) {
                errors.add(text.toString());
            }
        }
        assertThat(errors).isEmpty();
    }

    private static List<String> findCodeSpans(String markdown) {
        var spans = new ArrayList<String>();
        var matcher = Pattern.compile("`([^`]+)`").matcher(markdown);
        while (matcher.find()) {
            spans.add(matcher.group(1));
        }
        return spans;
    }

    /** Returns whether the word follows the code of a lint rule. Lint rules have their own reference page. */
    private static boolean isLintRuleName(String source, String word) {
        return Pattern.compile("\"RB\\d+\",\\s+\"" + word + "\"")
                .matcher(source)
                .find();
    }
}
