package dev.runbook.api.action;

import dev.runbook.api.model.CommandText;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Selects and renames the members of an archive. Patterns have the meaning that tar or unzip gives them.
 *
 * @param include the members to extract, or an empty list for all
 * @param flags options of tar or of unzip. Only those that cannot reach outside the working directory are allowed.
 */
public record ExtractionOptions(List<String> include, List<String> exclude, List<String> flags) {
    /** Keeps the existing files that are newer than their members. This flag also applies to a zip archive. */
    public static final String KEEP_NEWER_FLAG = "--keep-newer-files";

    private static final Pattern TAR_FLAG = Pattern.compile(
            "--strip(-components)?=[0-9]{1,4}|--no-same-owner|--no-same-permissions|--numeric-owner|--wildcards|--no-anchored");
    private static final String ZIP_FLAG = "-j";

    public ExtractionOptions {
        include = List.copyOf(include);
        exclude = List.copyOf(exclude);
        flags = List.copyOf(flags);
    }

    /** Throws an IllegalArgumentException if a flag is not allowed, or unzip could take a pattern for an option. */
    public void validate() {
        for (var flag : listUnpackerFlags()) {
            if (!flag.equals(ZIP_FLAG) && !TAR_FLAG.matcher(flag).matches()) {
                throw new IllegalArgumentException("`extra_opts` cannot contain " + flag
                        + ". For tar, use --strip-components=N, --no-same-owner, --no-same-permissions,"
                        + " --numeric-owner, --wildcards or --no-anchored. For unzip, use -j. To select files,"
                        + " use `include` or `exclude`");
            }
        }
        if (Stream.concat(include.stream(), exclude.stream())
                .anyMatch(name -> name.isEmpty() || name.startsWith("-"))) {
            throw new IllegalArgumentException(
                    "a name in `include` or `exclude` must not be empty or start with a hyphen");
        }
    }

    /** Returns the last arguments of tar, or empty if a flag belongs to unzip. */
    public Optional<List<String>> toTarArguments() {
        var arguments = new ArrayList<>(listUnpackerFlags());
        exclude.forEach(pattern -> arguments.add("--exclude=" + pattern.replaceFirst("/+$", "")));
        arguments.addAll(include);
        return flags.contains(ZIP_FLAG) ? Optional.empty() : Optional.of(arguments);
    }

    /** Returns the last arguments of unzip, or empty if a flag belongs to tar. */
    public Optional<List<String>> toZipArguments(String archive) {
        var arguments = new ArrayList<>(listUnpackerFlags());
        arguments.add(archive);
        arguments.addAll(include);
        if (!exclude.isEmpty()) {
            arguments.add("-x");
            arguments.addAll(exclude);
        }
        return listUnpackerFlags().stream().allMatch(ZIP_FLAG::equals) ? Optional.of(arguments) : Optional.empty();
    }

    /** The archive is unpacked into an empty directory, so the times are compared only when its files are installed. */
    private List<String> listUnpackerFlags() {
        return flags.stream().filter(flag -> !flag.equals(KEEP_NEWER_FLAG)).toList();
    }

    /** Returns a suffix for the description of an action, which may be empty. */
    public String describe() {
        return describe("only", include) + describe("without", exclude) + describe("with", flags);
    }

    private static String describe(String label, List<String> words) {
        return words.isEmpty() ? "" : ", " + label + " " + CommandText.formatCommandLine(words);
    }
}
