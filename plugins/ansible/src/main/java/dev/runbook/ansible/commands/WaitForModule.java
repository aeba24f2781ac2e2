package dev.runbook.ansible.commands;

import dev.runbook.ansible.support.AbstractModule;
import dev.runbook.ansible.support.Conversions;
import dev.runbook.ansible.support.Script;
import dev.runbook.ansible.support.SharedNotes;
import dev.runbook.ansible.support.Tasks;
import dev.runbook.api.action.CommandOptions;
import dev.runbook.api.action.PythonPattern;
import dev.runbook.api.action.RunCommandAction;
import dev.runbook.api.action.RunCommandAction.CommandSideEffect;
import dev.runbook.api.model.CommandResult;
import dev.runbook.api.model.SecretText;
import dev.runbook.api.module.InvalidArgumentException;
import dev.runbook.api.module.ModuleCall;
import dev.runbook.api.module.ModuleContext;
import dev.runbook.api.module.ModuleReference;
import dev.runbook.engine.jinja.JinjaValue;
import dev.runbook.engine.jinja.Values;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/** The module {@code wait_for}. The script wait.sh polls on the host, and reports how long it has waited. */
public final class WaitForModule extends AbstractModule<WaitForModule.Wait> {
    private static final Script SCRIPT = new Script(WaitForModule.class, "wait");

    /** The output of wait.sh. A dot follows the matched text, which may end with a line break. */
    private static final Pattern OUTPUT = Pattern.compile("(?s)waited (\\d{1,9}) s(?:\n(.*)\\.)?");

    /** The exit status of wait.sh if the host cannot check the condition. */
    private static final int CANNOT_CHECK = 2;

    private static final Pattern GROUP_NAME = Pattern.compile("\\(\\?P<(\\w+)>");

    private static final Pattern LOOKAROUND = Pattern.compile("\\(\\?<?[=!]");

    private static final List<String> MATCH_FIELDS = List.of("match_groups", "match_groupdict");

    private static final String ACTIVE_STATES = "ESTABLISHED,FIN_WAIT1,FIN_WAIT2,SYN_RECV,SYN_SENT,TIME_WAIT";

    /**
     * What the task waits for.
     *
     * @param subject completes "waiting for" as in Ansible's message, which a playbook may compare
     * @param call a function of wait.sh with its arguments
     */
    private record Condition(String subject, List<String> call) {}

    public WaitForModule() {
        super("wait_for");
    }

    @Override
    public Wait read(ModuleContext context) {
        var arguments = context.arguments();
        long timeout = Conversions.takeNumber(arguments, "timeout", 300);
        return new Wait(
                arguments.takeText("state", "started"),
                arguments.takeText("host", "127.0.0.1"),
                Conversions.takeNumber(arguments, "port", 0),
                context.host().resolvePath(arguments.takeText("path", "")),
                arguments.takeText("search_regex", ""),
                Conversions.takeNumber(arguments, "delay", 0),
                timeout,
                Math.max(1, Conversions.takeNumber(arguments, "sleep", 1)),
                Math.max(1, Math.min(timeout, Conversions.takeNumber(arguments, "connect_timeout", 5))),
                arguments.takeText("msg", ""),
                Values.splitList(arguments.take("active_connection_states").orElse(ACTIVE_STATES)),
                Conversions.takeList(arguments, "exclude_hosts"));
    }

    @Override
    public ModuleCall call(Wait wait, ModuleContext context) {
        wait.validate();
        var groups = wait.findPatternForGroups(context);
        long delay = wait.delay();
        Condition condition;
        if (wait.state().equals("drained")) {
            condition = wait.createDrainCondition();
        } else if (wait.port() != 0) {
            condition = wait.createPortCondition();
        } else if (!wait.path().isEmpty()) {
            condition = wait.createPathCondition(groups.isPresent());
        } else {
            delay += wait.timeout();
            condition = new Condition(delay + " s", List.of("true"));
        }
        List<String> argv = new ArrayList<>(List.of("sh", "-c", SCRIPT.text(), "wait_for"));
        argv.addAll(List.of(Long.toString(delay), Long.toString(wait.timeout()), Long.toString(wait.interval())));
        argv.add(wait.message().isEmpty() ? "Timeout when waiting for " + condition.subject() : wait.message());
        argv.addAll(condition.call());
        var subject = condition.subject().replaceFirst("\\.$", "");
        var environment = new HashMap<String, SecretText>();
        if (context.isPrivate()) {
            argv = Program.moveToEnvironment(argv, environment, context);
            subject = "a condition with a private value";
        }
        var action = new RunCommandAction(
                // Only the access to a path depends on the user.
                wait.path().isEmpty() ? argv : context.host().asTaskUser(argv),
                Optional.empty(),
                context.keywords()
                        .timeout()
                        .orElse(Duration.ofSeconds(Math.max(delay, wait.timeout()) + wait.connectTimeout())
                                .plusMinutes(1)),
                new CommandSideEffect.NoSideEffect(),
                Optional.of("wait for " + subject),
                Optional.of(CommandOptions.of(environment, List.of(0))));
        return new ModuleCall.Command(action, ModuleCall.Purpose.WAIT, output -> {
                    if (output.code() == CANNOT_CHECK && context.handlesFailure()) {
                        throw context.unsupported(
                                "this wait on a host that lacks bash or ss, or whose grep rejects `search_regex`,",
                                "install the program in an earlier task, or correct the expression");
                    }
                    return wait.describe(output, groups);
                })
                .returningOnly("elapsed", "state", "port", "path", "search_regex", "match_groups", "match_groupdict");
    }

    @Override
    public ModuleReference reference() {
        return ModuleReference.EMPTY
                .differsHarmlessly("port", "the host needs bash, or ss for `drained`", SharedNotes.FAILS_INSTEAD)
                .refusesIf(
                        Tasks.hasPythonSyntax("search_regex"),
                        "search_regex",
                        "the host's grep matches with PCRE, and a match in a file cannot span a NUL byte. A port gets two"
                                + " connections for each attempt",
                        "write the expression in the syntax that both share")
                .differsHarmlessly(
                        "timeout",
                        "the condition is checked at least once, even if `delay` is longer",
                        "the task succeeds only if the condition holds")
                .returns("elapsed path port search_regex", ModuleReference.ALWAYS)
                .returns("match_groups match_groupdict", ModuleReference.ON_DEMAND);
    }

    /** The arguments. Times are in seconds. A port of 0 and an empty text stand for a missing argument. */
    public record Wait(
            String state,
            String host,
            long port,
            String path,
            String regex,
            long delay,
            long timeout,
            long interval,
            long connectTimeout,
            String message,
            List<String> activeStates,
            List<String> excluded) {
        private void validate() {
            if (!state.matches("started|present|stopped|absent|drained")) {
                throw new InvalidArgumentException("`state` must be started, present, stopped, absent or drained");
            }
            if (port != 0 && !path.isEmpty()) {
                throw new InvalidArgumentException("`port` and `path` cannot be combined");
            }
            if ((state.equals("drained") && port == 0) || (state.equals("stopped") && !path.isEmpty())) {
                throw new InvalidArgumentException("`state: " + state + "` applies only to a port");
            }
            if (!excluded.isEmpty() && !state.equals("drained")) {
                throw new InvalidArgumentException("`exclude_hosts` requires `state: drained`");
            }
        }

        private Condition createPathCondition(boolean printsMatch) {
            if (state.equals("absent")) {
                return new Condition(path + " to be absent.", List.of("is_absent", path));
            }
            if (regex.isEmpty()) {
                return new Condition("file " + path, List.of("exists", path));
            }
            return new Condition(
                    "search string " + regex + " in " + path,
                    List.of("contains", path, "(?m)" + regex, Boolean.toString(printsMatch)));
        }

        private Condition createPortCondition() {
            var address = host + ":" + port;
            var number = Long.toString(port);
            var seconds = Long.toString(connectTimeout);
            if (state.matches("stopped|absent")) {
                return new Condition(address + " to stop.", List.of("is_closed", host, number, seconds));
            }
            if (regex.isEmpty()) {
                return new Condition(address, List.of("is_open", host, number, seconds));
            }
            return new Condition(
                    "search string " + regex + " in " + address,
                    List.of("sends", host, number, seconds, "(?m)" + regex));
        }

        /** Builds a filter for ss(8), which writes FIN_WAIT1 as fin-wait-1. */
        private Condition createDrainCondition() {
            var call = new ArrayList<>(List.of("is_drained"));
            for (var name : activeStates) {
                if (!Values.splitList(ACTIVE_STATES).contains(name)) {
                    throw new InvalidArgumentException("`active_connection_states` accepts only " + ACTIVE_STATES);
                }
                call.addAll(List.of("state", name.toLowerCase(Locale.ROOT).replaceAll("_|(?=\\d)", "-")));
            }
            call.addAll(List.of("sport", "=", ":" + port));
            if (!host.equals("0.0.0.0") && !host.equals("::")) {
                call.addAll(List.of("and", "src", formatAddress(host)));
            }
            for (var peer : excluded) {
                call.addAll(List.of("and", "not", "dst", formatAddress(peer)));
            }
            return new Condition(host + ":" + port + " to drain", call);
        }

        private static String formatAddress(String name) {
            return name.contains(":") ? "[" + name + "]" : name;
        }

        /** The matched text is recorded like the output of a command, so the host prints it only if the playbook reads the groups. */
        private Optional<PythonPattern> findPatternForGroups(ModuleContext context) {
            if (!searchesFile() || MATCH_FIELDS.stream().noneMatch(context::usesResultField)) {
                return Optional.empty();
            }
            var pattern = PythonPattern.forText(regex, "am");
            if (LOOKAROUND.matcher(regex).find() || pattern.isFoundIn("")) {
                throw context.unsupported(
                        "reading the groups of a `search_regex` that has a lookaround or matches the empty string",
                        "read the file with `slurp`, and use the filter `regex_search`");
            }
            // This refuses the groups that Java may capture differently.
            for (int group = pattern.toJava().matcher("").groupCount(); group > 0; group--) {
                var _ = pattern.findGroup(Integer.toString(group));
            }
            return Optional.of(pattern);
        }

        private boolean searchesFile() {
            return !regex.isEmpty() && !path.isEmpty() && !state.equals("absent");
        }

        private Map<String, Object> describe(CommandResult output, Optional<PythonPattern> groups) {
            var printed = OUTPUT.matcher(output.stdout());
            // A simulated host prints nothing.
            boolean hasOutput = printed.matches();
            var fields = new HashMap<String, Object>();
            fields.put("elapsed", hasOutput ? Long.parseLong(printed.group(1)) : 0L);
            if (output.code() != 0) {
                fields.put("msg", output.stderr());
                return fields;
            }
            fields.put("state", state);
            fields.put("port", port == 0 ? JinjaValue.None.NONE : port);
            fields.put("path", path.isEmpty() ? JinjaValue.None.NONE : path);
            fields.put("search_regex", regex.isEmpty() ? JinjaValue.None.NONE : regex);
            if (!path.isEmpty() && !state.equals("absent")) {
                // Ansible replaces this field with the type of an existing path.
                fields.remove("state");
            }
            if (!searchesFile() || !hasOutput) {
                fields.putAll(Map.of("match_groups", List.of(), "match_groupdict", Map.of()));
            } else if (groups.isPresent() && printed.group(2) != null) {
                fields.putAll(describeMatch(groups.get(), printed.group(2)));
            }
            return fields;
        }

        /** Returns no fields unless the pattern matches the same text as on the host. Reading them is then refused. */
        private Map<String, Object> describeMatch(PythonPattern pattern, String text) {
            var match = pattern.search(text).orElse(null);
            if (match == null || !match.group().equals(text)) {
                return Map.of();
            }
            var groups = new ArrayList<Object>();
            for (int group = 1; group <= match.groupCount(); group++) {
                groups.add(match.group(group) == null ? JinjaValue.None.NONE : match.group(group));
            }
            var named = new LinkedHashMap<String, Object>();
            for (var name : GROUP_NAME.matcher(regex).results().toList()) {
                named.put(name.group(1), groups.get(pattern.findGroup(name.group(1)) - 1));
            }
            return Map.of("match_groups", groups, "match_groupdict", named);
        }
    }
}
