package dev.runbook.etcd.core.config.startup;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;

/** Parses wrapper commands, such as {@code env} or {@code sudo}, that run the command following their own options. */
final class WrapperCommandParser {
    private static final Pattern ASSIGNMENT = Pattern.compile("[A-Za-z_][A-Za-z0-9_]*=.*", Pattern.DOTALL);

    private WrapperCommandParser() {}

    sealed interface ParseResult {}

    /**
     * The command that a wrapper such as {@code env} runs. {@code skipped} is the number of arguments that belong to
     * the wrapper.
     */
    record WrappedCommand(int skipped, Map<String, String> environment) implements ParseResult {}

    record UnsupportedWrapper(String reason) implements ParseResult {}

    /**
     * The command-line syntax of a wrapper, according to its manual page.
     *
     * @param booleanOptions the options that take no value
     * @param valueOptions the options whose value is the next argument or follows an equals sign
     * @param positional the number of arguments between the options and the wrapped command
     * @param allowsAssignments whether NAME=value may precede the wrapped command
     * @param clearEnvOptions the options that clear the environment, or {@code *} if the wrapper clears it by default
     * @param preserveEnvOptions the options that preserve the environment
     */
    private record WrapperSyntax(
            Set<String> booleanOptions,
            Set<String> valueOptions,
            int positional,
            boolean allowsAssignments,
            Set<String> clearEnvOptions,
            Set<String> preserveEnvOptions) {
        /** Creates a wrapper command's syntax definition from space-separated option names. */
        static WrapperSyntax of(String booleanOptions, String valueOptions) {
            return new WrapperSyntax(
                    splitOptionNames(booleanOptions), splitOptionNames(valueOptions), 0, false, Set.of(), Set.of());
        }

        WrapperSyntax withPositional(int count) {
            return new WrapperSyntax(
                    booleanOptions, valueOptions, count, allowsAssignments, clearEnvOptions, preserveEnvOptions);
        }

        WrapperSyntax withEnvironment(boolean assignments, String clearOptions, String preserveOptions) {
            return new WrapperSyntax(
                    booleanOptions,
                    valueOptions,
                    positional,
                    assignments,
                    splitOptionNames(clearOptions),
                    splitOptionNames(preserveOptions));
        }

        private static Set<String> splitOptionNames(String options) {
            return options.isEmpty() ? Set.of() : Set.of(options.split(" "));
        }
    }

    private static final Map<String, WrapperSyntax> WRAPPERS = Map.ofEntries(
            Map.entry(
                    "env",
                    WrapperSyntax.of("-i - --ignore-environment -v --debug", "-u --unset -C --chdir")
                            .withEnvironment(true, "-i - --ignore-environment", "")),
            Map.entry(
                    "numactl",
                    WrapperSyntax.of(
                            "-l --localalloc -a --all -b --balancing",
                            "-i --interleave -p --preferred -P --preferred-many -N --cpunodebind -m --membind -C"
                                    + " --physcpubind -w --weighted-interleave")),
            Map.entry("nice", WrapperSyntax.of("", "-n --adjustment")),
            Map.entry("ionice", WrapperSyntax.of("-t --ignore", "-c --class -n --classdata")),
            Map.entry(
                    "chrt",
                    WrapperSyntax.of(
                                    "-b --batch -d --deadline -f --fifo -i --idle -o --other -r --rr -R --reset-on-fork"
                                            + " -v --verbose -a --all-tasks",
                                    "-T --sched-runtime -P --sched-period -D --sched-deadline")
                            .withPositional(1)),
            Map.entry(
                    "taskset",
                    WrapperSyntax.of("-c --cpu-list -a --all-tasks", "").withPositional(1)),
            Map.entry(
                    "setpriv",
                    WrapperSyntax.of(
                                    "--nnp --no-new-privs --clear-groups --keep-groups --init-groups --reset-env",
                                    "--ruid --euid --reuid --rgid --egid --regid --groups --inh-caps --ambient-caps"
                                            + " --bounding-set --securebits --pdeathsig --selinux-label"
                                            + " --apparmor-profile")
                            .withEnvironment(false, "--reset-env", "")),
            Map.entry(
                    "sudo",
                    WrapperSyntax.of(
                                    "-n --non-interactive -E --preserve-env -H --set-home -S -k",
                                    "-u --user -g --group -C -D --chdir -R --chroot -p -r -t")
                            .withEnvironment(true, "*", "-E --preserve-env")),
            Map.entry(
                    "runuser",
                    WrapperSyntax.of("-m -p --preserve-environment", "-u --user -g --group -G --supp-group")),
            Map.entry("dumb-init", WrapperSyntax.of("-c --single-child -v --verbose", "-r --rewrite")),
            Map.entry("tini", WrapperSyntax.of("-s -v -vv -vvv -w -g", "-p -e")),
            Map.entry("nohup", WrapperSyntax.of("", "")),
            Map.entry("stdbuf", WrapperSyntax.of("", "-i --input -o --output -e --error")));

    /** Parses the arguments of a wrapper command such as {@code env}, which is identified by its file name. */
    static ParseResult parseWrapperArguments(String wrapper, List<String> arguments, Map<String, String> environment) {
        var syntax = WRAPPERS.get(wrapper.equals("tini-static") ? "tini" : wrapper);
        if (syntax == null) {
            return new UnsupportedWrapper(
                    wrapper.isEmpty()
                            ? "the command has an empty executable name"
                            : "the command runs " + wrapper
                                    + ", which is neither etcd nor a supported wrapper command");
        }
        if (wrapper.equals("runuser")
                && arguments.stream().noneMatch(word -> word.startsWith("-u") || word.startsWith("--user"))) {
            return new UnsupportedWrapper(
                    "the command runs runuser without -u, which starts a shell, so the etcd flags cannot be"
                            + " determined");
        }
        var innerEnvironment = new HashMap<>(environment);
        boolean cleared = syntax.clearEnvOptions().contains("*");
        int at = 0;
        while (at < arguments.size() && arguments.get(at).startsWith("-")) {
            var word = arguments.get(at);
            if (word.equals("--")) {
                at++;
                break;
            }
            var option = word.startsWith("--") && word.contains("=") ? word.substring(0, word.indexOf('=')) : word;
            if (syntax.valueOptions().contains(option)) {
                boolean joined = !option.equals(word);
                var value = joined
                        ? word.substring(word.indexOf('=') + 1)
                        : at + 1 < arguments.size() ? arguments.get(at + 1) : "";
                if (wrapper.equals("env") && (option.equals("-u") || option.equals("--unset"))) {
                    innerEnvironment.remove(value);
                }
                at += joined ? 1 : 2;
            } else if (syntax.booleanOptions().contains(word) || hasAttachedValue(syntax, word)) {
                cleared = (cleared || syntax.clearEnvOptions().contains(word))
                        && !syntax.preserveEnvOptions().contains(word);
                at++;
            } else {
                return new UnsupportedWrapper("the command runs " + wrapper + " with the unknown option " + word
                        + ", so the etcd command line cannot be determined");
            }
        }
        if (cleared) {
            innerEnvironment.clear();
        }
        at += syntax.positional();
        while (syntax.allowsAssignments()
                && at < arguments.size()
                && ASSIGNMENT.matcher(arguments.get(at)).matches()) {
            int equals = arguments.get(at).indexOf('=');
            innerEnvironment.put(
                    arguments.get(at).substring(0, equals), arguments.get(at).substring(equals + 1));
            at++;
        }
        return new WrappedCommand(at, Map.copyOf(innerEnvironment));
    }

    /**
     * Returns whether an option has its value attached, as in {@code -uetcd}, {@code -n10}, or {@code -10} for nice.
     */
    private static boolean hasAttachedValue(WrapperSyntax syntax, String word) {
        return word.length() > 2
                && word.charAt(1) != '-'
                && (syntax.valueOptions().contains(word.substring(0, 2)) || word.matches("-\\d+"));
    }
}
