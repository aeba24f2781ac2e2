package dev.runbook.engine.controller.stages;

import dev.runbook.api.action.RunCommandAction;
import dev.runbook.api.model.CommandResult;
import dev.runbook.engine.interpreter.stage.HostReader;
import dev.runbook.engine.jinja.JinjaException;
import dev.runbook.engine.language.RunbookLoadResult;
import dev.runbook.engine.language.catalog.Catalog;
import dev.runbook.engine.language.inventory.InventoryHost;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;

/** Answers the reads of the first stage from {@link Answers}, and adds the missing answers from another reader. */
final class FirstStageReader implements HostReader {
    private static final String TIME = "date_time";

    /** The facts that differ at every read on a healthy host. */
    private static final List<String> FREE_MEMORY = List.of("memfree_mb", "swapfree_mb");

    private final HostReader live;
    private final Answers answers;
    private Map<String, Read> hostReads = new LinkedHashMap<>();

    /** The locations of the reading tasks that have followed a change. */
    private final Set<String> laterReads = new HashSet<>();

    private final Set<String> repeatedLaterReads;
    private final Map<String, Supplier<List<String>>> fileReads = new HashMap<>();

    /** The keys of the reads of hosts, by the location of the task that has made them. */
    private Map<String, Set<String>> keysByTask = new HashMap<>();

    private String location = "";
    private int seedCount;
    private boolean isInFirstStage = true;
    private boolean hasUnstableRead;

    FirstStageReader(HostReader live, Answers answers) {
        this(live, answers, Set.of());
    }

    /** Creates a reader that also answers the reading tasks at the given locations, in whichever stage they are. */
    FirstStageReader(HostReader live, Answers answers, Set<String> repeatedLaterReads) {
        this.repeatedLaterReads = repeatedLaterReads;
        this.live = live;
        this.answers = answers;
    }

    Answers answers() {
        return answers;
    }

    /** Returns a reader for the forecast, which shares the constants but adds no reads unless the later ones are repeated. */
    FirstStageReader forForecast() {
        if (!repeatedLaterReads.isEmpty()) {
            var shared = new FirstStageReader(live, answers, repeatedLaterReads);
            shared.hostReads = hostReads;
            shared.keysByTask = keysByTask;
            return shared;
        }
        var copy = answers.with(answers);
        return new FirstStageReader(live, new Answers(answers.constants(), copy.files(), copy.reads(), copy.facts()));
    }

    /** Outside the first stage, all reads go to the other reader. */
    void setInFirstStage(boolean value) {
        isInFirstStage = value;
    }

    /** Takes over the reads of another evaluation, because a replay makes none. */
    void adoptReadsOf(FirstStageReader other) {
        hostReads.putAll(other.hostReads);
        fileReads.putAll(other.fileReads);
        answers.constants().putAll(other.answers.constants());
        answers.files().putAll(other.answers.files());
        answers.reads().putAll(other.answers.reads());
        answers.facts().putAll(other.answers.facts());
    }

    /** Repeats the reads of the first stage in one round trip. */
    Answers readAgain() {
        var again = new FirstStageReader(live, Answers.ofConstants(Map.of()));
        var _ = again.read(List.copyOf(hostReads.values()));
        fileReads.forEach((key, source) -> {
            try {
                again.answers.files().put(key, source.get());
            } catch (JinjaException _) {
                // A file that has become unreadable gives no newer content.
            }
        });
        return again.answers;
    }

    @Override
    public Map<String, Map<String, Object>> gatherFacts(List<InventoryHost> hosts) {
        if (!isInFirstStage) {
            return live.gatherFacts(hosts);
        }
        var missing = hosts.stream()
                .filter(host -> !answers.facts().containsKey(host.name()))
                .toList();
        if (!missing.isEmpty()) {
            live.gatherFacts(missing)
                    .forEach((host, facts) -> answers.facts().put(host, keepTime(host, keepFreeMemory(host, facts))));
        }
        var found = new HashMap<>(answers.facts());
        found.keySet().retainAll(hosts.stream().map(InventoryHost::name).toList());
        return found;
    }

    private Map<String, Object> keepFreeMemory(String host, Map<String, Object> facts) {
        var all = new TreeMap<>(facts);
        for (var name : FREE_MEMORY) {
            all.computeIfPresent(
                    name,
                    (_, now) -> Long.valueOf(answers.constants()
                            .computeIfAbsent(name + " of " + host, _ -> List.of(now.toString()))
                            .getFirst()));
        }
        return all;
    }

    private Map<String, Object> keepTime(String host, Map<String, Object> facts) {
        if (!(facts.get(TIME) instanceof Map<?, ?> now)) {
            return facts;
        }
        var values = answers.constants()
                .computeIfAbsent(
                        TIME + " of " + host,
                        _ -> now.values().stream().map(Object::toString).toList())
                .iterator();
        var time = new TreeMap<Object, Object>();
        now.keySet().forEach(field -> time.put(field, values.next()));
        var all = new TreeMap<>(facts);
        all.put(TIME, time);
        return all;
    }

    @Override
    public List<Optional<CommandResult>> read(List<Read> reads) {
        if (!isInFirstStage) {
            return live.read(reads);
        }
        var missing = new LinkedHashMap<String, Read>();
        reads.forEach(read -> missing.put(toKey(read), read));
        hostReads.putAll(missing);
        keysByTask.computeIfAbsent(location, _ -> new HashSet<>()).addAll(missing.keySet());
        missing.keySet().removeIf(answers.reads()::containsKey);
        if (!missing.isEmpty()) {
            var results = live.read(List.copyOf(missing.values())).iterator();
            missing.keySet().forEach(key -> answers.reads().put(key, results.next()));
        }
        return reads.stream()
                .map(read -> Objects.requireNonNull(answers.reads().get(toKey(read))))
                .toList();
    }

    @Override
    public void beginTask(String taskLocation, int firstStep) {
        location = taskLocation;
    }

    Set<String> listKeysOf(String taskLocation) {
        return keysByTask.getOrDefault(taskLocation, Set.of());
    }

    static String toKey(Read read) {
        return toKey(read.host().name(), read.command());
    }

    static String toKey(String host, RunCommandAction command) {
        return host + " " + new WorkDigest(List.of(command), Optional.of(Map.of())).hash();
    }

    @Override
    public List<String> readOnController(String key, Supplier<List<String>> source) {
        if (key.equals(RANDOM_SEED)) {
            // A later stage must also draw the values of the forecast that the operator has seen.
            return answers.constants().computeIfAbsent(key + " " + seedCount++, _ -> source.get());
        }
        if (!isInFirstStage) {
            return source.get();
        }
        if (key.equals(CLOCK) || key.startsWith(ENVIRONMENT)) {
            return answers.constants().computeIfAbsent(key, _ -> source.get());
        }
        var answer = answers.files().computeIfAbsent(key, _ -> source.get());
        fileReads.put(key, source);
        return answer;
    }

    @Override
    public List<String> orderHosts(Catalog catalog, RunbookLoadResult.LoadedRunbook loaded, List<InventoryHost> hosts) {
        if (!isInFirstStage) {
            return live.orderHosts(catalog, loaded, hosts);
        }
        // The plugins check their own facts before the run.
        var names = hosts.stream().map(InventoryHost::name).toList();
        return answers.constants().computeIfAbsent("order of " + names, _ -> live.orderHosts(catalog, loaded, hosts));
    }

    @Override
    public boolean repeatsLaterRead(String taskLocation) {
        laterReads.add(taskLocation);
        return repeatedLaterReads.contains(taskLocation);
    }

    Set<String> listLaterReads() {
        return Set.copyOf(laterReads);
    }

    @Override
    public void noteUnstableRead() {
        hasUnstableRead = true;
    }

    boolean hasUnstableRead() {
        return hasUnstableRead;
    }

    @Override
    public void requireSameOutput(InventoryHost host, RunCommandAction command, String stdout) {
        live.requireSameOutput(host, command, stdout);
    }

    @Override
    public boolean allowsCommands() {
        return live.allowsCommands();
    }

    @Override
    public void announcePause() {
        live.announcePause();
    }

    @Override
    public void pause(Duration duration) throws InterruptedException {
        live.pause(duration);
    }

    @Override
    public Optional<ScriptOutput> runOnController(String script, Path directory) {
        return live.runOnController(script, directory);
    }

    @Override
    public Optional<String> ask(String prompt, boolean echoes) {
        return live.ask(prompt, echoes);
    }
}
