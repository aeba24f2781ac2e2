package dev.runbook.embedded;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Generates plays for the hosts a and b, with roles, variables at every level of precedence, conditions, loops, includes
 * and handlers. The plays share no names, so one process of Ansible can run many of them. Most tasks only print the
 * variables, because a module costs Ansible ten times as much.
 */
final class PlaybookGenerator {
    private static final List<String> SHARED_PLACES = List.of(
            "inventory-all",
            "inventory-group",
            "inventory-host",
            "group_vars/all",
            "group_vars/g",
            "host_vars/a",
            "extra");

    private final Random random;
    private final Map<String, String> files = new LinkedHashMap<>();
    private final Map<String, List<String>> sharedVariables = new LinkedHashMap<>();

    /** The prefix of all names in the current play, such as {@code p7_}. */
    private String prefix = "";

    private int count;

    PlaybookGenerator(Random random) {
        this.random = random;
        SHARED_PLACES.forEach(place -> sharedVariables.put(place, new ArrayList<>()));
    }

    /** Returns the files that the plays need, by their relative paths. {@code extra.yml} has the extra variables. */
    Map<String, String> listFiles() {
        var all = new LinkedHashMap<>(files);
        sharedVariables.forEach((place, entries) -> all.put(place + ".yml", "{" + String.join(", ", entries) + "}"));
        all.put(
                "inventory.yml",
                "{all: {vars: %s, hosts: {b: {ansible_connection: local}}, children: {g: {vars: %s, hosts: {a: {ansible_connection: local}}}, h: {hosts: {a: %s}}}}}"
                        .formatted(
                                all.remove("inventory-all.yml"),
                                all.remove("inventory-group.yml"),
                                all.remove("inventory-host.yml")));
        return all;
    }

    /** Returns a play on one line. Each of its messages, task names and files contains {@code pNUMBER_}. */
    String generatePlay(int number) {
        prefix = "p" + number + "_";
        sharedVariables.forEach((place, entries) -> entries.addAll(define(place, place.equals("extra") ? 30 : 6)));
        // A role uses only the roles with higher numbers, so there is no cycle.
        for (int role = 0; role < 3; role++) {
            var base = "roles/" + prefix + "role" + role;
            files.put(base + "/defaults/main.yml", defineAll("default" + role));
            files.put(base + "/vars/main.yml", defineAll("var" + role));
            files.put(
                    base + "/tasks/main.yml",
                    List.of(log(), generateTask(1, role + 1))
                            .subList(0, 1 + random.nextInt(2))
                            .toString());
            files.put(base + "/handlers/main.yml", "[" + generateHandler("role" + role) + "]");
            if (role < 2 && isOneIn(3)) {
                files.put(base + "/meta/main.yml", "dependencies: [" + generateRoleEntry(role + 1) + "]");
            }
        }
        return "- {hosts: %s, gather_facts: false, vars: %s, vars_files: [%s], pre_tasks: %s, roles: %s, tasks: %s, post_tasks: %s, handlers: %s}\n"
                .formatted(
                        pick("a", "a", "a", "a", "b", "all", "all, serial: 1"),
                        defineAll("play"),
                        addFile(defineAll("file")),
                        generateTasks(random.nextInt(4) / 3, 1, 0),
                        IntStream.range(0, random.nextInt(3))
                                .mapToObj(_ -> generateRoleEntry(0))
                                .toList(),
                        generateTasks(3, 2, 0),
                        List.of(log()),
                        List.of(generateHandler("first"), generateHandler("second")));
    }

    private String generateRoleEntry(int firstRole) {
        var keys = new ArrayList<>(List.of("role: " + prefix + "role" + random.nextInt(firstRole, 3)));
        keys.addAll(isOneIn(3) ? define("parameter", 4) : List.of());
        return addCommonKeys(keys);
    }

    private String generateHandler(String name) {
        return "{name: %s, listen: %s, debug: {msg: \"%s\"}}"
                .formatted(
                        prefix + name,
                        prefix + (name.equals("first") || isOneIn(2) ? "topic" : "other"),
                        formatMessage(name));
    }

    private List<String> generateTasks(int size, int depth, int firstRole) {
        return IntStream.range(0, size)
                .mapToObj(_ -> generateTask(depth, firstRole))
                .toList();
    }

    private String generateTask(int depth, int firstRole) {
        var keys = new ArrayList<>(List.of("name: " + prefix + "task"));
        var result = prefix + "r" + random.nextInt(2);
        var notify = "notify: " + prefix + pick("first", "second", "topic");
        int kind = random.nextInt(depth == 0 ? 20 : firstRole < 3 ? 32 : 28);
        if (kind < 6) {
            keys.add("debug: {msg: \"" + formatMessage("task" + count++) + "\"}");
            keys.add("changed_when: \"" + generateCondition() + "\", " + notify);
            addLoop(keys);
        } else if (kind < 9) {
            keys.add("set_fact: {%s: \"fact%d{{ item | default('') }}\"}".formatted(pickVariable(), count++));
            addLoop(keys);
        } else if (kind < 11) {
            keys.add("include_vars: " + addFile(defineAll("included")));
        } else if (kind < 17) {
            keys.add("raw: \"echo {{ inventory_hostname }}; exit %d\", register: %s"
                    .formatted(random.nextInt(3), result));
            keys.add(pick(
                            "ignore_errors: yes",
                            "failed_when: false",
                            "failed_when: @.rc > 2",
                            "ignore_errors: yes, failed_when: @.rc == 0")
                    .replace("@", result));
            keys.add(pick(
                            "tags: plain",
                            notify,
                            notify + ", changed_when: @.rc == 1",
                            "changed_when: \"'a' in @.stdout\"")
                    .replace("@", result));
            addLoop(keys);
        } else if (kind < 18) {
            keys.add(
                    "lineinfile: {path: \"DIR/out/%s{{ inventory_hostname }}\", create: yes, line: \"{{ %s | default(0) }}\"}, %s"
                            .formatted(prefix, pickVariable(), notify));
        } else if (kind < 20) {
            return "{meta: flush_handlers}";
        } else if (kind < 22) {
            keys.add("block: " + generateTasks(2, depth - 1, firstRole));
        } else if (kind < 24) {
            keys.add("block: [%s, {raw: exit %d}, %s], rescue: [%s], always: [%s]"
                    .formatted(
                            generateTask(0, firstRole), random.nextInt(2), log(), generateTask(0, firstRole), log()));
        } else {
            boolean isDynamic = random.nextBoolean();
            keys.add((isDynamic ? "include" : "import")
                    + (kind < 28
                            ? "_tasks: "
                                    + addFile(List.of(generateTask(depth - 1, firstRole), log())
                                            .toString())
                            : "_role: {name: %srole%d%s}"
                                    .formatted(
                                            prefix,
                                            random.nextInt(firstRole, 3),
                                            isDynamic && isOneIn(3) ? ", public: yes" : "")));
            if (isDynamic) {
                addLoop(keys);
            }
        }
        return addCommonKeys(keys);
    }

    private void addLoop(List<String> keys) {
        if (isOneIn(4)) {
            keys.add(pick(
                    "loop: [1, 2]",
                    "with_items: [[1], 2]",
                    "loop: []",
                    "with_sequence: end=2",
                    "loop: \"{{ [%s | default(1)] }}\"".formatted(pickVariable())));
        }
    }

    private String addCommonKeys(List<String> keys) {
        if (isOneIn(3)) {
            keys.add("when: \"" + generateCondition() + "\"");
        }
        if (isOneIn(3)) {
            keys.add("vars: " + defineAll("vars" + count++));
        }
        return "{" + String.join(", ", keys) + "}";
    }

    private String generateCondition() {
        return pick(
                        "inventory_hostname == 'a'",
                        "item | default(1) | string != '2'",
                        "$ is defined",
                        "'a' in $ | default('a')",
                        "@ is not defined",
                        "@ is defined and @ is changed",
                        "@ is not defined or @ is failed",
                        "@ is not defined or @ is not skipped",
                        "@.rc | default(0) != 1",
                        "'b' not in @.stdout | default('')")
                .replace("$", pickVariable())
                .replace("@", prefix + "r" + random.nextInt(2));
    }

    private String log() {
        return "{name: %slog, debug: {msg: \"%s\"}}".formatted(prefix, formatMessage("log" + count++));
    }

    private String formatMessage(String label) {
        return IntStream.range(0, 5)
                .mapToObj(index -> " {{ " + prefix + "v" + index + " | default(0) }}")
                .collect(Collectors.joining(
                        "", "{{ inventory_hostname }}: " + prefix + label + " {{ item | default('-') }}", ""));
    }

    private String defineAll(String place) {
        return "{" + String.join(", ", define(place, 4)) + "}";
    }

    /** Defines each variable with a probability of 1 in {@code odds}. Some definitions read the first variable. */
    private List<String> define(String place, int odds) {
        var definitions = new ArrayList<String>();
        for (int index = 0; index < 5; index++) {
            if (isOneIn(odds)) {
                var reference = index > 0 && isOneIn(5) ? "+{{ " + prefix + "v0 | default(0) }}" : "";
                definitions.add("%sv%d: \"%s%s\"".formatted(prefix, index, place, reference));
            }
        }
        return definitions;
    }

    private String addFile(String content) {
        var name = prefix + "file" + count++ + ".yml";
        files.put(name, content);
        return name;
    }

    private String pickVariable() {
        return prefix + "v" + random.nextInt(5);
    }

    private boolean isOneIn(int odds) {
        return random.nextInt(odds) == 0;
    }

    private String pick(String... choices) {
        return choices[random.nextInt(choices.length)];
    }
}
