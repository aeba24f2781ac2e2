package dev.runbook.engine.interpreter.stage;

import dev.runbook.api.action.RunCommandAction;
import dev.runbook.api.action.RunCommandAction.CommandSideEffect;
import dev.runbook.api.model.CommandResult;
import dev.runbook.api.module.ModuleHost;
import dev.runbook.engine.jinja.JinjaException;
import dev.runbook.engine.language.RunbookLoadResult;
import dev.runbook.engine.language.catalog.Catalog;
import dev.runbook.engine.language.expression.MissingValueException;
import dev.runbook.engine.language.inventory.InventoryHost;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.function.Supplier;

/**
 * The interpreter's own reads from hosts: facts, users, and the modules that only read.
 *
 * <p>Hosts and items are evaluated one after another. When one of them needs a read, those that follow are previewed, and
 * all their reads share its round trip. A preview only fills a cache, so it cannot change the order of effects.
 */
public final class HostReads {
    /** The answers that the hosts have given before the run. */
    public static final class FirstStage {
        private final Map<String, Map<String, Object>> facts = new HashMap<>();
        private final Map<Query, Optional<CommandResult>> results = new HashMap<>();
        private final Map<List<String>, List<String>> orders = new HashMap<>();
    }

    private static final String HOME_SCRIPT = "echo \"home=$(getent passwd \"$0\" | cut -d : -f 6)\"";

    private record Query(String host, RunCommandAction action) {}

    /** One execution of {@code setup}. The facts are gathered only if a task or a later stage may need them. */
    public final class Gathering {
        private final List<InventoryHost> hosts;
        private final boolean followsChanges = stages.writer().hasPendingChanges();
        private Optional<Map<String, Map<String, Object>>> facts = Optional.empty();
        private boolean isEstimate;

        private Gathering(List<InventoryHost> hosts) {
            this.hosts = hosts;
        }

        private void gather() {
            if (facts.isEmpty()) {
                isEstimate = !stages.isUpToDate();
                facts = Optional.of(gatherFacts(hosts));
            }
        }

        public Map<String, Object> getFacts(InventoryHost host) {
            if (facts.isEmpty() && followsChanges) {
                throw MissingValueException.pending("the facts after the earlier tasks");
            }
            gather();
            stages.limits().noteEstimateIf(isEstimate);
            return facts.orElseThrow().getOrDefault(host.name(), Map.of());
        }
    }

    private final Stages stages;
    private final HostReader reader;
    private final FirstStage firstStage;
    private final Map<String, Map<String, Object>> latestFacts = new HashMap<>();
    private final Map<Query, List<String>> answers = new HashMap<>();
    /** The answers from before the last change of the accounts. */
    private final Set<Query> staleAnswers = new HashSet<>();

    /** The answers within {@link #readTogether} since the last stage. */
    private final Map<Query, Optional<CommandResult>> recentResults = new HashMap<>();

    /** The reads of the next round trip, in an order that a replay repeats. */
    private final Map<Query, HostReader.Read> wantedReads = new LinkedHashMap<>();

    private final Map<String, InventoryHost> wantedFacts = new LinkedHashMap<>();
    private Optional<ReadAhead> readAhead = Optional.empty();

    public HostReads(Stages stages, HostReader reader, FirstStage firstStage) {
        this.stages = stages;
        this.reader = reader;
        this.firstStage = firstStage;
    }

    /**
     * Runs work whose reads share their round trips.
     *
     * @param previews lists the evaluations that the work has not begun, each wrapped in {@link Stages#preview}. It is
     *     called at the first read, and again at the first read after each stage.
     */
    public void readTogether(Supplier<List<Runnable>> previews, Runnable work) {
        readAhead = Optional.of(new ReadAhead(previews));
        try {
            work.run();
        } finally {
            readAhead = Optional.empty();
            recentResults.clear();
        }
    }

    /** Makes {@link #getCurrentHome} ask again. */
    public void forgetAccounts() {
        staleAnswers.addAll(answers.keySet());
    }

    /** Forgets the answers that a step or an operator may have made wrong. */
    public void forgetAnswers() {
        recentResults.clear();
        readAhead.ifPresent(ReadAhead::restart);
    }

    /** Sends a read together with those of the previews. In a preview, only notes the read, and does not return. */
    private void request(Runnable addRead) {
        if (stages.isInPreview()) {
            readAhead.filter(ReadAhead::isCollecting).ifPresent(ahead -> {
                addRead.run();
                ahead.repeatCurrentPreview();
            });
            stages.endPreview();
        }
        try {
            addRead.run();
            readAhead.ifPresent(ReadAhead::collect);
            if (!wantedFacts.isEmpty()) {
                var _ = gatherFacts(List.copyOf(wantedFacts.values()));
            }
            sendWantedReads();
        } finally {
            wantedFacts.clear();
            wantedReads.clear();
        }
    }

    /** A forecast previews the first stage as the run has done, and gets the same answers without asking the hosts again. */
    private void sendWantedReads() {
        var known = stages.hasStarted() ? recentResults : firstStage.results;
        var missing = new LinkedHashMap<>(wantedReads);
        missing.keySet().removeIf(known::containsKey);
        if (!missing.isEmpty()) {
            var results = reader.read(List.copyOf(missing.values())).iterator();
            missing.keySet().forEach(query -> known.put(query, results.next()));
        }
        wantedReads.keySet().forEach(query -> recentResults.put(query, Objects.requireNonNull(known.get(query))));
    }

    /** Returns the facts that the hosts have at this position in the playbook. */
    public Gathering requestFacts(List<InventoryHost> hosts, Progress.Boundary boundary) {
        var gathering = new Gathering(hosts);
        stages.postponeRead(boundary, gathering::gather);
        return gathering;
    }

    /** Returns facts of any age, for the properties of a host that a run does not change. */
    public Map<String, Object> getStableFacts(InventoryHost host) {
        if (!latestFacts.containsKey(host.name())) {
            request(() -> wantedFacts.put(host.name(), host));
        }
        return latestFacts.getOrDefault(host.name(), Map.of());
    }

    private Map<String, Map<String, Object>> gatherFacts(List<InventoryHost> hosts) {
        var known = stages.hasStarted() ? new HashMap<String, Map<String, Object>>() : firstStage.facts;
        var missing =
                hosts.stream().filter(host -> !known.containsKey(host.name())).toList();
        if (!missing.isEmpty()) {
            known.putAll(reader.gatherFacts(missing));
        }
        hosts.forEach(host -> latestFacts.put(host.name(), known.getOrDefault(host.name(), Map.of())));
        return Map.copyOf(known);
    }

    /** Orders the hosts of a runbook's serial block, for example to change the leader of a cluster last. */
    public List<String> orderForBatches(
            Catalog catalog, RunbookLoadResult.LoadedRunbook loaded, List<InventoryHost> hosts) {
        var known = stages.hasStarted() ? new HashMap<List<String>, List<String>>() : firstStage.orders;
        return known.computeIfAbsent(
                hosts.stream().map(InventoryHost::name).toList(), _ -> reader.orderHosts(catalog, loaded, hosts));
    }

    /** Returns the user of a host's connection, followed by the user who has logged in. */
    public List<String> getUsers(InventoryHost host) {
        var users = query(host, "id -un && printf %s \"${SUDO_USER:-$(id -un)}\"", "sh");
        return users.isEmpty() ? List.of("root", "root") : users;
    }

    /** Returns the home directory of a user as the earlier tasks leave it. */
    public String getCurrentHome(InventoryHost host, String user) {
        if (stages.writer().hasPendingAccountChanges()) {
            throw MissingValueException.pending("the home directory of " + user);
        }
        var query = new Query(host.name(), ModuleHost.createScript(HOME_SCRIPT, user));
        if (staleAnswers.contains(query)) {
            answers.remove(query);
        }
        var home = getHome(host, user);
        staleAnswers.remove(query);
        return home;
    }

    /** Returns a home directory of any age, such as that in which a login starts. */
    public String getHome(InventoryHost host, String user) {
        var lines = query(host, HOME_SCRIPT, user);
        if (lines.isEmpty()) {
            // A simulated host does not answer.
            return user.equals("root") ? "/root" : "/home/" + user;
        }
        if (lines.getFirst().startsWith("home=/")) {
            return lines.getFirst().substring("home=".length());
        }
        // An earlier task may create the user.
        answers.remove(new Query(host.name(), ModuleHost.createScript(HOME_SCRIPT, user)));
        if (stages.writer().hasPendingChanges()) {
            throw MissingValueException.pending("the home directory of " + user);
        }
        if (!stages.isUpToDate()) {
            throw MissingValueException.unknown("the home directory of " + user);
        }
        throw new JinjaException(JinjaException.Kind.UNDEFINED, "the home directory of " + user + " is undefined");
    }

    /** Returns an account as the earlier tasks leave it. They may create or change it, so they must run first. */
    public ModuleHost.Account getAccount(InventoryHost host, String user) {
        if (stages.writer().hasPendingChanges()) {
            throw MissingValueException.pending("the account of " + user);
        }
        var entry = read(host, ModuleHost.createScript("getent passwd -- \"$0\" | cut -d : -f 4,6", user));
        var fields = entry.map(CommandResult::stdout).orElse("").strip().split(":", 2);
        if (fields.length == 2) {
            return new ModuleHost.Account(fields[0], fields[1]);
        }
        if (!stages.isUpToDate()) {
            throw MissingValueException.unknown("the account of " + user);
        }
        throw new JinjaException(
                JinjaException.Kind.UNDEFINED,
                entry.isPresent() ? "user " + user + " does not exist" : "cannot look up user " + user);
    }

    public Optional<String> findEnvironmentVariable(InventoryHost host, String name) {
        var value = query(host, "printenv \"$0\"", name).stream().findFirst();
        return value.isEmpty() && name.equals("HOME")
                ? Optional.of(getHome(host, getUsers(host).getFirst()))
                : value;
    }

    /** Returns the lines that a read-only script prints. It runs once for each host and value of {@code $0}. */
    private List<String> query(InventoryHost host, String script, String argument) {
        var action = ModuleHost.createScript(script, argument);
        var query = new Query(host.name(), action);
        var lines = answers.get(query);
        if (lines == null) {
            lines = read(host, action)
                    .map(result -> result.stdout().lines().toList())
                    .orElse(List.of());
            // A stage may change the answer before the turn of a previewed item.
            if (!stages.isInPreview()) {
                answers.put(query, lines);
            }
        }
        return lines;
    }

    /** Runs a command outside the stages. Returns empty if the host is simulated or the command does not succeed. */
    public Optional<CommandResult> read(InventoryHost host, RunCommandAction command) {
        return read(host, command, /* followsFailure= */ false);
    }

    /** See {@link HostReader.Read}. */
    public Optional<CommandResult> read(InventoryHost host, RunCommandAction command, boolean followsFailure) {
        var action = command.withSideEffect(new CommandSideEffect.NoSideEffect());
        var query = new Query(host.name(), action);
        if (!recentResults.containsKey(query)) {
            request(() -> wantedReads.put(query, new HostReader.Read(host, action, followsFailure)));
        }
        return Objects.requireNonNull(readAhead.isPresent() ? recentResults.get(query) : recentResults.remove(query));
    }

    /**
     * Repeats a read before the run starts, because the operator may confirm the plan much later. Only the output up to the
     * first comma is compared. For {@code stat}, that is whether the path exists, because times and sizes change on a healthy host.
     */
    public void checkAgainBeforeRun(InventoryHost host, RunCommandAction read, CommandResult output) {
        if (stages.isForecast()
                || stages.hasStarted()
                || stages.isInPreview()
                || read.argv().stream().anyMatch(word -> word.matches("/(proc|sys)/.*"))) {
            return;
        }
        var argv = new ArrayList<>(List.of("sh", "-c", "\"$@\" | cut -d , -f 1", "sh"));
        argv.addAll(read.argv());
        reader.requireSameOutput(
                host,
                new RunCommandAction(
                        argv,
                        read.workingDirectory(),
                        read.deadline(),
                        read.effect(),
                        read.description(),
                        read.options()),
                output.stdout().replaceAll(",.*", ""));
    }

    /** Waits between two attempts or items of a task. Only a run waits. */
    public void pause(Duration duration) {
        if (duration.isZero() || !stages.hasStarted()) {
            return;
        }
        try {
            reader.pause(duration);
        } catch (InterruptedException e) {
            throw new CancellationException("the run has been interrupted");
        }
    }

    /** See {@link HostReader#announcePause}. */
    public void announcePause() {
        if (stages.hasStarted()) {
            reader.announcePause();
        }
    }

    /**
     * Runs a script on the controller, after the confirmation and after the earlier tasks of all hosts.
     *
     * @param subject names the output for a plan
     * @return empty if the hosts are simulated
     * @throws MissingValueException until then, and always in a forecast
     */
    public Optional<HostReader.ScriptOutput> runOnController(
            String subject, String host, String script, Path directory) {
        // A preview would run the script twice, and before its turn.
        stages.endPreview();
        if (stages.isFirstStage() || stages.writer().hasPendingChanges(host)) {
            throw MissingValueException.pending(subject);
        }
        if (stages.isForecast()) {
            throw MissingValueException.unknown(subject);
        }
        return reader.runOnController(script, directory);
    }
}
