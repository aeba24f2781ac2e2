package dev.runbook.cli.protect;

import dev.runbook.etcd.backup.schedule.JobUser;
import dev.runbook.etcd.history.protection.ServiceLayout;
import java.io.IOException;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.UserPrincipalNotFoundException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import tools.jackson.databind.json.JsonMapper;

/** The runbook that installs the service. The number of its files varies, so it is generated. */
record InstallRunbook(ServiceLayout layout, List<ServiceFile> files, Optional<Path> storeDirectory, Path waitScript) {
    /** Returns the YAML file with the values of the secret inputs. */
    String renderInputs() {
        return files.stream()
                .filter(ServiceFile::isSecret)
                .map(file ->
                        nameInput(file) + ": !unsafe " + quote(file.content().reveal()) + "\n")
                // An empty file would be refused.
                .collect(Collectors.joining("", "---\n", ""));
    }

    private static String nameInput(ServiceFile file) {
        return String.valueOf(file.path().getFileName()).replaceAll("\\W", "_");
    }

    String render() throws IOException {
        var steps = new ArrayList<String>();
        // The user and the store stay after a rollback or a revert, because other services and the backups need them.
        if (!hasUser()) {
            steps.add(formatLastingCommand(
                    "Create the user " + JobUser.NAME,
                    List.of(
                            "useradd",
                            "--system",
                            "--user-group",
                            "--home-dir",
                            JobUser.HOME,
                            "--no-create-home",
                            "--shell",
                            "/usr/sbin/nologin",
                            JobUser.NAME)));
        }
        storeDirectory
                .filter(Files::notExists)
                .ifPresent(directory -> steps.add(formatLastingCommand(
                        "Create the store",
                        List.of("install", "-d", "-o", JobUser.NAME, "-m", "0700", directory.toString()))));
        // A revert refuses to remove a directory that also has the files of a later cluster.
        var shared = layout.configDirectory().resolveSibling("");
        if (Files.notExists(shared)) {
            steps.add(formatLastingCommand(
                    "Create " + shared, List.of("install", "-d", "-m", "0755", shared.toString())));
        }
        steps.add("name: Create the directory of the service\n    file: {path: " + layout.configDirectory()
                + ", state: directory, mode: '0755'}");
        for (var file : files) {
            var content = file.isSecret()
                    ? quote("{{ inputs." + nameInput(file) + " }}\n")
                    : "!unsafe " + quote(file.content().reveal() + "\n");
            steps.add("name: Write %1$s\n    copy: {dest: %1$s, owner: %2$s, mode: '%3$s', content: %4$s}"
                    .formatted(file.path(), file.owner(), file.isSecret() ? "0600" : "0644", content));
        }
        // With unchanged files, the service is not ready, and may hang. systemd kills such a process after 90 s.
        steps.add("name: Start the service\n    timeout: 5m\n    service: {name: " + layout.name()
                + ".service, enabled: true, state: restarted}");
        steps.add("name: Wait for the first backup and the log\n    timeout: 2h\n    command: {read_only: true, argv: "
                + formatWords(List.of(
                        "sh",
                        waitScript.toString(),
                        layout.name(),
                        layout.runtimeDirectory().toString(),
                        "30"))
                + "}");
        var inputs = files.stream().filter(ServiceFile::isSecret).map(file -> nameInput(file) + ": secret");
        return "name: Protect " + layout.cluster() + "\nhosts: localhost\ninputs: {"
                + inputs.collect(Collectors.joining(", ")) + "}\nsteps:\n  - " + String.join("\n  - ", steps) + "\n";
    }

    private static boolean hasUser() throws IOException {
        try {
            var _ = FileSystems.getDefault().getUserPrincipalLookupService().lookupPrincipalByName(JobUser.NAME);
            return true;
        } catch (UserPrincipalNotFoundException _) {
            return false;
        }
    }

    private static String formatLastingCommand(String name, List<String> words) {
        return "name: " + name + "\n    command: {argv: " + formatWords(words) + ", undo: ['true']}";
    }

    private static String formatWords(List<String> words) {
        return words.stream().map(word -> "!unsafe " + quote(word)).collect(Collectors.joining(", ", "[", "]"));
    }

    private static String quote(String text) {
        return JsonMapper.shared().writeValueAsString(text);
    }
}
