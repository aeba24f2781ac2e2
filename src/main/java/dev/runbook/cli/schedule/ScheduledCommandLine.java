package dev.runbook.cli.schedule;

import dev.runbook.api.model.Problem;
import dev.runbook.api.model.SecretMasker;
import dev.runbook.api.step.ValueType;
import dev.runbook.cli.environment.CommandEnvironment;
import dev.runbook.cli.options.RunbookTargetOptions;
import dev.runbook.engine.language.InputDeclaration;
import dev.runbook.engine.language.RunbookLoadRequest;
import dev.runbook.engine.language.RunbookLoadResult;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Builds the arguments of a scheduled command, which must work from any directory and contain no secrets. */
record ScheduledCommandLine(CommandEnvironment environment) {
    /** Matches one of several variables in an argument. A quoted value is one match, so no part of it counts as a name. */
    private static final Pattern ASSIGNMENT = Pattern.compile("(?<!\\S)(\\w+)=(\"[^\"]*\"|'[^']*'|\\S*)");

    String toAbsolutePath(Path path) {
        // Leave a comma-separated host list unchanged, because it is not a file path.
        return path.toString().contains(",")
                ? path.toString()
                : RunbookTargetOptions.toInvocationEnvironment(environment)
                        .resolvePath(path.toString())
                        .toString();
    }

    /** Derives a schedule name from the file names, such as {@code runbook-backup-prod} for backup.yml and prod.yml. */
    static String buildScheduleName(Path runbook, Optional<Path> inventory) {
        var files = Stream.concat(Stream.of(runbook), inventory.stream());
        return buildScheduleName(
                files.map(file -> String.valueOf(file.getFileName()).replaceFirst("\\.[^.]*$", ""))
                        .collect(Collectors.joining("-")));
    }

    /**
     * Builds a schedule name by appending the suffix to {@code runbook-}. The name contains only characters that every
     * scheduler allows.
     */
    static String buildScheduleName(String suffix) {
        var name = ("runbook-" + suffix).toLowerCase(Locale.ROOT).replaceAll("[^a-z0-9]+", "-");
        return name.substring(0, Math.min(52, name.length())).replaceFirst("-$", "");
    }

    /** Returns the options for {@code apply} other than the runbook, the inventories and the input values. */
    static List<String> buildApplyOptions(RunbookLoadRequest request, boolean strict) {
        var arguments = new ArrayList<String>();
        request.limit().ifPresent(limit -> arguments.addAll(List.of("--limit", limit)));
        request.unreachable().ifPresent(hosts -> arguments.addAll(List.of("--unreachable", hosts)));
        if (!request.options().tags().isEmpty()) {
            arguments.addAll(List.of(
                    "--tags",
                    String.join(",", request.options().tags().stream().sorted().toList())));
        }
        if (!request.options().skippedTags().isEmpty()) {
            arguments.addAll(List.of(
                    "--skip-tags",
                    String.join(",", new TreeSet<>(request.options().skippedTags()))));
        }
        if (request.options().allowsOutage()) {
            arguments.add("--allow-outage");
        }
        if (strict) {
            arguments.add("--strict");
        }
        return arguments;
    }

    /** Returns a problem for each argument of {@code -e} that may be a secret. Everyone can read a schedule. */
    static List<Problem> findSecrets(List<String> provided, RunbookLoadResult.LoadedRunbook loaded) {
        var problems = new ArrayList<Problem>();
        for (var argument : provided) {
            var text = argument.strip();
            var name = text.split("=", 2)[0].strip();
            // A mapping has no declared types. Ansible's NAME=VALUE can set several variables.
            boolean isSecret = text.startsWith("{")
                    || name.matches("ansible_.*pass.*")
                    || findType(name, loaded).filter(ValueType.SECRET::equals).isPresent()
                    || SecretMasker.isSecret(name, text.substring(text.indexOf('=') + 1))
                    || !SecretMasker.maskSecrets(text).equals(text);
            if (isSecret && !text.startsWith("@")) {
                name = ASSIGNMENT
                        .matcher(text)
                        .results()
                        .filter(part -> SecretMasker.isSecret(part.group(1), part.group(2))
                                || !SecretMasker.maskSecrets(part.group()).equals(part.group()))
                        .map(part -> part.group(1))
                        .findFirst()
                        .orElse(name);
                var subject = text.startsWith("{") ? "a mapping" : "the value of " + name;
                problems.add(Problem.onCommandLine(
                        "secret-in-schedule",
                        "schedule files are world-readable and must not contain " + subject + ", which may be a secret",
                        "put " + (text.startsWith("{") ? "the mapping" : "`" + name + ": VALUE`")
                                + " in a file that only the scheduled run can read, and pass -e @FILE instead"));
            }
        }
        return problems;
    }

    private static Optional<ValueType> findType(String name, RunbookLoadResult.LoadedRunbook loaded) {
        return loaded.runbook().inputs().stream()
                .filter(input -> input.name().equals(name))
                .map(InputDeclaration::type)
                .findFirst();
    }

    /** Returns the arguments of {@code -e} with absolute paths. A path from a file becomes an argument too. */
    List<String> resolveValues(List<String> provided, RunbookLoadResult.LoadedRunbook loaded) {
        var paths = findLocalPaths(loaded);
        var values = new ArrayList<String>();
        for (var argument : provided) {
            var text = argument.strip();
            if (text.startsWith("@")) {
                values.add("@" + toAbsolutePath(Path.of(text.substring(1))));
            } else if (!paths.containsKey(text.split("=", 2)[0].strip())) {
                values.add(text);
            }
        }
        paths.forEach((name, path) -> values.add(name + "=" + path));
        return values;
    }

    /** Returns the inputs that were set to a path on this machine, by name. */
    static Map<String, Path> findLocalPaths(RunbookLoadResult.LoadedRunbook loaded) {
        var paths = new LinkedHashMap<String, Path>();
        for (var input : loaded.runbook().inputs()) {
            // The loader turns a URL into a placeholder such as /s3:/bucket/prod.
            if (loaded.inputs().get(input.name()) instanceof Path path
                    && !input.defaultValue().equals(Optional.of(path))
                    && !path.toString().matches("/\\w+:/.*")) {
                paths.put(input.name(), path);
            }
        }
        return paths;
    }
}
