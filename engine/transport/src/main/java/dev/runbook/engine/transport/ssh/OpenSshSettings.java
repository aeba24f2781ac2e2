package dev.runbook.engine.transport.ssh;

import dev.runbook.api.action.NodeUnreachableException;
import dev.runbook.engine.formats.ssh.SshArguments;
import dev.runbook.engine.formats.ssh.SshConfigFile;
import dev.runbook.engine.formats.ssh.SshDestination;
import dev.runbook.engine.transport.local.LocalEnvironment;
import dev.runbook.engine.transport.local.LocalTransport;
import dev.runbook.engine.transport.shell.script.ShellQuoter;
import dev.runbook.engine.transport.shell.wire.ProcessTermination;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Resolves the OpenSSH configuration of a host with {@code ssh -G}, which evaluates all conditions and defaults. If ssh
 * is not available, the files are parsed directly, and settings that only ssh can evaluate are an error. Each host is
 * resolved on the thread that connects to it, so hosts are resolved concurrently.
 *
 * @param file the configuration file to use instead of the user and system files
 * @param program the name of the ssh executable
 */
record OpenSshSettings(Path home, Optional<Path> file, String program, LocalEnvironment environment) {
    private static final Duration TIMEOUT = Duration.ofSeconds(15);
    private static final int NOT_INSTALLED = 127;

    /**
     * Returns a host's SSH settings, keyed by lowercase name. The ssh arguments, the last of which is the host,
     * override the configuration files.
     */
    Map<String, List<String>> resolve(List<String> arguments) throws NodeUnreachableException {
        var host = arguments.getLast();
        // ssh uses the last -F option, so a file in the arguments takes precedence.
        var options = new ArrayList<String>();
        file.ifPresent(path -> options.addAll(List.of("-F", path.toString())));
        options.addAll(arguments.subList(0, arguments.size() - 1));
        var resolved = querySshConfiguration(options, host);
        return resolved.isPresent()
                ? resolved.get()
                : readConfigFiles(SshArguments.of(options), SshDestination.ofHost(host));
    }

    private Map<String, List<String>> readConfigFiles(SshArguments arguments, SshDestination destination)
            throws NodeUnreachableException {
        var host = destination.address();
        Map<String, List<String>> settings = new LinkedHashMap<>();
        mergeSettings(arguments.settings(), settings);
        destination.user().ifPresent(user -> SshConfigFile.addSettingValue(settings, "user", user));
        destination.port().ifPresent(port -> SshConfigFile.addSettingValue(settings, "port", port.toString()));
        for (var config : SshConfigFile.readUserAndSystemConfigs(
                        arguments.configuration().map(environment.directory()::resolve), home, host)
                .values()) {
            if (!config.problems().isEmpty()) {
                throw new NodeUnreachableException(
                        "cannot apply the SSH configuration for " + host + ": "
                                + config.problems().getFirst(),
                        "install the OpenSSH client, which is needed to evaluate Match and CanonicalizeHostname, or"
                                + " correct the configuration file");
            }
            mergeSettings(config.settings(), settings);
        }
        settings.merge(
                "hostname", List.of(host), (name, _) -> List.of(name.getFirst().replace("%h", host)));
        return settings;
    }

    private static void mergeSettings(Map<String, List<String>> additional, Map<String, List<String>> settings) {
        additional.forEach(
                (name, values) -> values.forEach(value -> SshConfigFile.addSettingValue(settings, name, value)));
    }

    /** Runs {@code ssh -G} and returns the settings, or empty if ssh is not available. */
    private Optional<Map<String, List<String>>> querySshConfiguration(List<String> options, String host)
            throws NodeUnreachableException {
        var commandLine = new ArrayList<>(List.of(program, "-G", "-o", "ControlPath=none"));

        commandLine.addAll(options);
        commandLine.addAll(List.of("--", host));
        var deadline = new ConnectDeadline();
        try (deadline;
                var program = new LocalTransport(environment)
                        .start("exec " + ShellQuoter.quoteAll(commandLine) + " </dev/null", false)) {
            deadline.start(TIMEOUT, program::close);
            var output = new String(program.output().readAllBytes(), StandardCharsets.UTF_8);
            var errors = new String(program.errors().readAllBytes(), StandardCharsets.UTF_8);
            var end = program.awaitTermination(TIMEOUT);
            if (end.equals(new ProcessTermination.NormalExit(0))) {
                return Optional.of(parse(output));
            }
            // ssh refuses to run for a user ID that has no passwd entry, which is common in containers.
            if (end.equals(new ProcessTermination.NormalExit(NOT_INSTALLED))
                    || errors.contains("No user exists for uid")) {
                return Optional.empty();
            }
            throw createInvalidConfigError(
                    host,
                    deadline.hasExpired()
                            ? "ssh -G timed out after " + TIMEOUT.toSeconds() + " s"
                            : errors.strip().replaceAll("\\s*\\R\\s*", "; "));
        } catch (IOException e) {
            throw createInvalidConfigError(host, String.valueOf(e.getMessage()));
        }
    }

    private static NodeUnreachableException createInvalidConfigError(String host, String reason) {
        return new NodeUnreachableException(
                "invalid SSH configuration for " + host + ": " + reason,
                "fix the SSH configuration and check it with `ssh -G " + host
                        + "`, adding any SSH arguments that the inventory sets for the host");
    }

    private static Map<String, List<String>> parse(String output) {
        Map<String, List<String>> settings = new LinkedHashMap<>();
        output.lines().forEach(line -> {
            var parts = line.split(" ", 2);
            if (parts.length == 2
                    && (SshConfigFile.CONNECTION_SETTINGS.contains(parts[0])
                            || SshConfigFile.NEW_HOST_KEY_SETTINGS.contains(parts[0]))) {
                SshConfigFile.addSettingValue(settings, parts[0], parts[1]);
            }
        });
        return settings;
    }
}
