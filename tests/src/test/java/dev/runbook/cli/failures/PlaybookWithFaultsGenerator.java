package dev.runbook.cli.failures;

import dev.runbook.cli.failures.Playbook.Kind;
import dev.runbook.cli.failures.Playbook.Task;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;

/**
 * Generates a playbook for {@link BootedHosts}. Its commands append what they have read from files and results to an
 * output file, so a command that runs twice, at the wrong moment or with a lost result leaves another host.
 *
 * <p>An {@code always} section is idempotent, and no other task reads what it writes. A failure that runs the section
 * early therefore does not change how the hosts must end after a resume. A {@code rescue} section follows a command
 * that fails in every run, and never a fault.
 */
final class PlaybookWithFaultsGenerator {
    private static final List<String> FILES = List.of("/srv/files/a", "/srv/files/b", "/srv/files/c");
    private static final List<String> ITEMS = List.of("x", "y", "z");
    private static final int MAX_DEPTH = 2;

    private final SplittableRandom random;
    private final Map<String, Task> tasks = new HashMap<>();
    private final Map<String, String> handlers = new LinkedHashMap<>();
    private final List<String> faults = new ArrayList<>();
    private final List<String> serviceFaults = new ArrayList<>();
    private final List<String> lines = new ArrayList<>();

    /** Whether the playbook prefers commands that allow a rollback, without which nearly every run would stop. */
    private final boolean prefersUndo;

    private final boolean hasCheckpoints;
    private final boolean isSerial;
    private final boolean declaresFatalErrors;
    private int taskCount;
    private boolean usesPackage;
    private boolean usesAgent;
    private boolean usesOptionalBinary;

    /** The position of a task, and the results that are certain to exist there. */
    private record Scope(
            int depth, boolean isRescued, boolean allowsCheckpoint, List<String> outputs, List<String> results) {
        Scope enter(boolean hasRescue, boolean isBody) {
            return new Scope(
                    depth + 1,
                    isRescued || hasRescue,
                    allowsCheckpoint && isBody && !hasRescue,
                    new ArrayList<>(outputs),
                    new ArrayList<>(results));
        }
    }

    /** A task that is being generated. */
    private final class Draft {
        final String name = "t" + ++taskCount;
        final Scope scope;
        final List<String> keywords = new ArrayList<>();
        final List<String> variables = new ArrayList<>();
        Kind kind = Kind.MODULE;
        Optional<String> handler = Optional.empty();
        boolean isFailureHandled;

        /** The name in paths and in the log, which includes the item of a loop. */
        String label = name;

        Draft(Scope scope) {
            this.scope = scope;
        }

        Draft with(String keyword) {
            keywords.add(keyword);
            return this;
        }

        void loop() {
            label = name + "-{{ item }}";
            with("loop: " + ITEMS);
        }

        void allowFault(String fault) {
            // A failure of the first task leaves little to check.
            if (!scope.isRescued() && !isFailureHandled && (taskCount > 1 || chance(25))) {
                faults.add(fault.replace("{{ item }}", pick(ITEMS)));
            }
        }

        void add() {
            boolean isCheckpoint = scope.allowsCheckpoint()
                    && !isFailureHandled
                    && keywords.stream().noneMatch(keyword -> keyword.startsWith("when:"))
                    && chance(50);
            if (isCheckpoint) {
                variables.add("runbook_checkpoint: true");
                if (chance(80)) {
                    // Most failures should follow a checkpoint.
                    faults.clear();
                }
            }
            if (!variables.isEmpty()) {
                with("vars: {" + String.join(", ", variables) + "}");
            }
            handler.ifPresent(notified -> with("notify: " + notified));
            tasks.put(name, new Task(kind, handler, isCheckpoint, isFailureHandled));
            addLine(scope, "- {name: " + name + ", " + String.join(", ", keywords) + "}");
        }
    }

    private PlaybookWithFaultsGenerator(long seed) {
        random = new SplittableRandom(seed);
        prefersUndo = chance(45);
        hasCheckpoints = chance(35);
        isSerial = chance(30);
        declaresFatalErrors = chance(30);
    }

    static Playbook generate(long seed) {
        return new PlaybookWithFaultsGenerator(seed).generatePlaybook(seed);
    }

    private Playbook generatePlaybook(long seed) {
        addTasks(new Scope(0, false, hasCheckpoints, new ArrayList<>(), new ArrayList<>()), random.nextInt(2, 5));
        var last = new Draft(new Scope(0, false, false, List.of(), List.of()));
        addCommand(last, Kind.READING_COMMAND, "read");

        var text = new StringBuilder("- hosts: all\n  gather_facts: false\n");
        text.append(isSerial ? "  serial: " + random.nextInt(1, 3) + "\n" : "");
        text.append(declaresFatalErrors ? "  any_errors_fatal: true\n" : "");
        text.append(handlers.isEmpty() ? "" : "  handlers:\n");
        handlers.forEach((name, keywords) -> text.append("    - {name: %s, %s}\n".formatted(name, keywords)));
        text.append("  tasks:\n");
        lines.forEach(line -> text.append(line).append('\n'));
        return new Playbook(seed, text.toString(), tasks, listFaults());
    }

    private List<Fault> listFaults() {
        // A checkpoint could keep the configuration with which the service fails, and its undo would then fail too.
        if (!hasCheckpoints) {
            faults.addAll(serviceFaults);
        }
        Collections.shuffle(faults, random);
        var list = new ArrayList<Fault>();
        for (var name : faults) {
            var hosts = new ArrayList<>(BootedHosts.NAMES);
            Collections.shuffle(hosts, random);
            var selected = hosts.subList(0, pick(List.of(1, 1, 1, 2, 3)));
            list.add(new Fault(name, selected.stream().sorted().toList()));
        }
        return list;
    }

    private void addTasks(Scope scope, int count) {
        for (int number = 0; number < count; number++) {
            int choice = random.nextInt(100);
            if (choice < 17 && scope.depth() < MAX_DEPTH) {
                addBlock(scope);
            } else if (choice < 36) {
                addFile(new Draft(scope));
            } else if (choice < 50) {
                addConfiguration(new Draft(scope));
            } else if (choice < 57 && !scope.isRescued()) {
                addService(new Draft(scope));
            } else if (choice < 62 && !usesPackage) {
                addPackage(new Draft(scope));
            } else if (choice < 67 && !scope.isRescued() && !handlers.isEmpty()) {
                addLine(scope, "- meta: flush_handlers");
            } else {
                addAnyCommand(new Draft(scope));
            }
        }
    }

    private void addBlock(Scope scope) {
        boolean hasRescue = chance(35);
        boolean hasAlways = !hasRescue || chance(50);
        boolean setsFlag = hasAlways && chance(40);
        boolean stopsAgent = hasAlways && !usesAgent && chance(20);
        usesAgent |= stopsAgent;
        var flag = "/srv/maintenance-" + taskCount;

        addLine(scope, "- block:");
        var body = scope.enter(hasRescue, true);
        if (setsFlag) {
            new Draft(body).with("copy: {dest: " + flag + ", content: begun}").add();
        }
        if (stopsAgent) {
            new Draft(body).with("systemd: {name: agent, state: stopped}").add();
        }
        addTasks(body, hasRescue ? 1 : random.nextInt(1, 3));
        if (hasRescue) {
            addHandledFailure(new Draft(body));
            addLine(scope, "  rescue:");
            addTasks(scope.enter(false, false), 1);
        }
        if (hasAlways) {
            addLine(scope, "  always:");
            var always = scope.enter(false, false);
            if (stopsAgent) {
                new Draft(always).with("systemd: {name: agent, state: started}").add();
            }
            if (setsFlag) {
                var task = chance(50) ? "file: {path: %s, state: absent}" : "copy: {dest: %s, content: ended}";
                new Draft(always).with(task.formatted(flag)).add();
            }
            addCleanup(new Draft(always));
        }
    }

    private void addHandledFailure(Draft draft) {
        draft.isFailureHandled = true;
        // Ansible always runs with any_errors_fatal, which sends the healthy hosts to the rescue section too.
        if (declaresFatalErrors && !isSerial && chance(50)) {
            draft.with("when: inventory_hostname == '" + pick(BootedHosts.NAMES) + "'");
        }
        addCommand(draft, prefersUndo ? Kind.READING_COMMAND : Kind.COMMAND, "fail");
    }

    private void addCleanup(Draft draft) {
        if (chance(60)) {
            addCommand(draft, Kind.COMMAND, "write");
            return;
        }
        var name = "report-" + taskCount;
        draft.handler = addHandler(name, Kind.COMMAND, "command: /opt/bin/task " + name + " append /none");
        draft.with("copy: {dest: /srv/%s, content: done, %s}".formatted(name, validate(draft)));
        draft.add();
    }

    private void addFile(Draft draft) {
        var content = draft.name + " on {{ inventory_hostname }}" + useOutput(draft.scope);
        int choice = random.nextInt(100);
        if (choice < 40) {
            draft.with("copy: {dest: %s, content: \"%s\\n\", mode: '%s', %s}"
                    .formatted(pick(FILES), content, pick(List.of("0644", "0640")), validate(draft)));
        } else if (choice < 60) {
            draft.with("lineinfile: {path: %s, line: \"%s\", create: true, %s}"
                    .formatted(pick(FILES), content, validate(draft)));
        } else if (choice < 75) {
            draft.loop();
            // Each item has its own file, because a resumed loop runs a failed item after the later ones.
            draft.with("copy: {dest: \"/srv/files/%s\", content: \"%s\", %s}"
                    .formatted(draft.label, content, validate(draft)));
        } else if (choice < 90) {
            draft.with("file: {path: " + pick(FILES) + ", state: absent}");
        } else {
            draft.with("file: {path: /srv/" + draft.name + "/data, state: directory}");
        }
        if (chance(25)) {
            draft.handler = addReindexHandler();
        }
        addCondition(draft);
        draft.with("register: " + draft.name).add();
        draft.scope.results().add(draft.name);
    }

    private void addConfiguration(Draft draft) {
        var service = pick(List.of("web", "web", "db", "proxy", "proxy"));
        // The names of the handlers differ from those of the services, so that the test can find each in a result.
        if (service.equals("proxy")) {
            draft.handler = addHandler(
                    "reload-balancer",
                    Kind.COMMAND_WITH_UNDO,
                    "command: /opt/bin/load proxy, vars: {runbook_undo: repeat}");
        } else {
            draft.handler = addHandler(
                    service.equals("web") ? "restart-frontend" : "restart-database",
                    Kind.MODULE,
                    "systemd: {name: " + service + ", state: restarted}");
        }
        serviceFaults.add(service);
        draft.with("copy: {dest: /etc/%s.conf, content: \"%s%s\\n\", %s}"
                .formatted(service, draft.name, useOutput(draft.scope), validate(draft)));
        addCondition(draft);
        draft.add();
    }

    private void addService(Draft draft) {
        draft.with(pick(List.of(
                "systemd: {name: web, state: stopped}",
                "systemd: {name: web, state: stopped}",
                "systemd: {name: web, state: restarted}",
                "systemd: {name: db, state: started}",
                "systemd: {name: db, state: started, enabled: true}")));
        addCondition(draft);
        draft.add();
    }

    private void addPackage(Draft draft) {
        usesPackage = true;
        if (chance(70)) {
            draft.with("apt: {name: tool}").allowFault("tool");
        } else {
            draft.with("apt: {name: legacy, state: absent}");
        }
        addCondition(draft);
        draft.add();
    }

    private void addAnyCommand(Draft draft) {
        int choice = random.nextInt(100);
        if (choice < 5) {
            draft.isFailureHandled = true;
            addCommand(draft.with("ignore_errors: true"), Kind.COMMAND, "fail");
            return;
        }
        boolean isLoop = choice >= 30 && chance(25);
        if (isLoop) {
            draft.loop();
        }
        boolean isConditional = addCondition(draft);
        boolean isGuarded = choice >= 30 && chance(20);
        if (isGuarded) {
            var marker = chance(50) ? pick(FILES) : "/srv/out/" + draft.label;
            draft.with("args: {creates: \"" + marker + "\"}");
        }
        if (choice >= 18 && chance(20)) {
            draft.handler = addReindexHandler();
        }
        draft.with("register: " + draft.name);
        if (choice < 18) {
            addCommand(draft, Kind.READING_COMMAND, "read");
        } else if (choice < 30) {
            addCommand(draft, Kind.REPORTING_COMMAND, "ensure");
        } else {
            addCommand(draft, chance(prefersUndo ? 85 : 15) ? Kind.COMMAND_WITH_UNDO : Kind.COMMAND, "append");
        }
        draft.scope.results().add(draft.name);
        if (!isLoop && !isConditional && !isGuarded) {
            draft.scope.outputs().add(draft.name);
        }
    }

    /** Adds a call of the script {@code task}. */
    private void addCommand(Draft draft, Kind kind, String mode) {
        draft.kind = kind;
        var binary = "/opt/bin/task";
        if (kind == Kind.COMMAND && mode.equals("append") && !usesOptionalBinary && chance(20)) {
            usesOptionalBinary = true;
            binary = Fault.OPTIONAL_BINARY;
            draft.allowFault(binary);
        } else {
            draft.allowFault(draft.label);
        }
        var module = !binary.equals(Fault.OPTIONAL_BINARY) && chance(30) ? "shell" : "command";
        var arguments = draft.label + " " + mode + " " + pick(FILES) + useOutput(draft.scope);
        draft.keywords.addFirst("%s: \"%s %s\"".formatted(module, binary, arguments));
        switch (kind) {
            case COMMAND_WITH_UNDO ->
                draft.variables.add("runbook_undo: \"rm -f /srv/out/%s /srv/out/%1$s.part\"".formatted(draft.label));
            case READING_COMMAND -> draft.with("changed_when: false");
            case REPORTING_COMMAND ->
                draft.with("changed_when: \"%s.stdout is match('created')\"".formatted(draft.name));
            case COMMAND, MODULE -> {}
        }
        draft.add();
    }

    private Optional<String> addReindexHandler() {
        if (!handlers.containsKey("reindex")) {
            faults.add("reindex");
        }
        return addHandler("reindex", Kind.COMMAND, "command: /opt/bin/task reindex append " + FILES.getFirst());
    }

    private Optional<String> addHandler(String name, Kind kind, String keywords) {
        handlers.put(name, keywords);
        tasks.put(name, new Task(kind, Optional.empty(), false, false));
        return Optional.of(name);
    }

    /** Returns whether the task has got a condition. */
    private boolean addCondition(Draft draft) {
        int choice = random.nextInt(100);
        if (choice < 20) {
            draft.with("when: inventory_hostname != '" + pick(BootedHosts.NAMES) + "'");
            return true;
        }
        if (choice < 35 && !draft.scope.results().isEmpty()) {
            draft.with("when: " + pick(draft.scope.results()) + " is changed");
            return true;
        }
        return false;
    }

    /** Returns the argument that lets a file module fail during the run. */
    private String validate(Draft draft) {
        draft.allowFault(draft.label);
        return "validate: \"test -e %s -a ! -e /run/faults/" + draft.label + "\"";
    }

    private String useOutput(Scope scope) {
        return !scope.outputs().isEmpty() && chance(70) ? " {{ " + pick(scope.outputs()) + ".stdout }}" : "";
    }

    private void addLine(Scope scope, String line) {
        lines.add("    ".repeat(scope.depth() + 1) + line);
    }

    private boolean chance(int percent) {
        return random.nextInt(100) < percent;
    }

    private <T> T pick(List<T> values) {
        return values.get(random.nextInt(values.size()));
    }
}
