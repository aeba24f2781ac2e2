package dev.runbook.embedded;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;

/** Generates a playbook for the hosts a, b and c, in which every task runs {@link #COMMAND}. */
final class TraceGenerator {
    static final List<String> HOSTS = List.of("a", "b", "c");

    /** The prefix of the names of the commands in an {@code always} section. */
    static final String ALWAYS = "always";

    /**
     * Appends a line to the log of its inventory host, with the host that executes it and the value that it was given.
     * Its output depends on what earlier commands have written. It fails on the given hosts in its first attempts.
     */
    private static final String COMMAND = """
            log=$1/$2.log host=$2 name=$3 failing=$4 failures=$5 status=$6 value=$7
            lines=0 attempts=0
            while read -r earlier _; do
                lines=$((lines + 1))
                [ "$earlier" != "$name" ] || attempts=$((attempts + 1))
            done <"$log"
            echo "$name on $TEST_HOST with $value" >>"$log"
            echo "$host$lines"
            case $failing in *$host*) [ "$attempts" -ge "$failures" ] || exit "$status" ;; esac
            """;

    private static final int EVERY_ATTEMPT = 99;

    /** The place of a task. {@code isRescued} says that an enclosing block has a {@code rescue} section. */
    private record Place(int depth, boolean isRescued, boolean isInRescue, boolean isInAlways) {}

    private final long seed;
    private final SplittableRandom random;
    private final Map<String, String> files = new LinkedHashMap<>();
    private final List<String> results = new ArrayList<>();
    private int count;

    private TraceGenerator(long seed) {
        this.seed = seed;
        random = new SplittableRandom(seed);
    }

    /** Returns the content of {@code site.yml} and the files that it uses. DIR stands for their directory. */
    static Map<String, String> generate(long seed) {
        var generator = new TraceGenerator(seed);
        generator.files.put("site.yml", generator.generatePlay());
        generator.files.put("command", COMMAND);
        return generator.files;
    }

    private String generatePlay() {
        var play = "- hosts: all\n  gather_facts: false\n";
        if (chance(25)) {
            play += "  serial: " + pick(List.of("1", "2", "[1, 2]")) + "\n";
        }
        var place = new Place(0, false, false, false);
        play += "  tasks:\n" + generateTasks(random.nextInt(2, 5), place).indent(2);
        return play + "  handlers:\n  - name: handler\n    " + formatCommand("handler", 0, generateValue(place));
    }

    private String generateTasks(int size, Place place) {
        var tasks = new StringBuilder();
        for (int number = 0; number < size; number++) {
            tasks.append("- ").append(generateTask(place).indent(2).stripLeading());
        }
        return tasks.toString();
    }

    private String generateTask(Place place) {
        if (place.depth() < 2 && chance(place.depth() == 0 ? 30 : 12)) {
            return generateBlock(place);
        }
        if (place.depth() < 2 && chance(8)) {
            var file = "tasks" + count++ + ".yml";
            var keywords = !place.isInAlways() && chance(40) ? "run_once: true\n" : generateCondition(place);
            var inner = new Place(place.depth() + 1, place.isRescued(), place.isInRescue(), place.isInAlways());
            files.put(file, generateTasks(1, inner));
            return "include_tasks: DIR/" + file + "\n" + keywords;
        }
        return generateCommand(place);
    }

    private String generateBlock(Place place) {
        int depth = place.depth() + 1;
        boolean hasRescue = chance(65);
        var inside = new Place(depth, place.isRescued() || hasRescue, false, place.isInAlways());
        var block = generateCondition(place) + "block:\n" + generateTasks(random.nextInt(1, 3), inside);
        if (hasRescue) {
            block += "rescue:\n" + generateTasks(1, new Place(depth, place.isRescued(), true, place.isInAlways()));
        }
        if (!hasRescue || chance(35)) {
            block += "always:\n" + generateTasks(1, new Place(depth, place.isRescued(), false, true));
        }
        return block;
    }

    private String generateCommand(Place place) {
        var name = (place.isInAlways() ? ALWAYS : "task") + count++;
        // One Ansible process runs many playbooks, and keeps their variables.
        var result = name + "_" + seed;
        var value = generateValue(place);
        var keywords = "register: " + result + "\n" + generateCondition(place);
        int failures = chance(place.isRescued() ? 55 : 8) ? EVERY_ATTEMPT : 0;
        int handling = random.nextInt(100);
        if (handling < 15) {
            failures = random.nextInt(1, place.isRescued() ? 5 : 3);
            keywords += "retries: 2\ndelay: 0\n" + (chance(80) ? "until: " + result + ".rc == 0\n" : "");
        } else if (handling < 27) {
            failures = EVERY_ATTEMPT;
            keywords += "ignore_errors: true\n";
        } else if (handling < 37) {
            failures = EVERY_ATTEMPT;
            keywords += "failed_when: " + result + pick(List.of(".rc == 2", ".stdout == 'b2'")) + "\n";
        }
        if (chance(10)) {
            keywords += "loop: [1, 2]\n";
            value += "-{{ item }}";
        }
        if (chance(15)) {
            keywords += "delegate_to: " + pick(HOSTS) + "\n";
        }
        if (!place.isInAlways() && chance(15)) {
            keywords += "run_once: true\n";
        }
        if (chance(30)) {
            keywords += "changed_when: " + pick(List.of("false", result + ".stdout[1:] | int is even")) + "\n";
        }
        if (chance(12)) {
            keywords += "notify: handler\n";
        }
        results.add(result);
        return "name: " + name + "\n" + formatCommand(name, failures, value) + keywords;
    }

    private String formatCommand(String name, int failures, String value) {
        return "command: sh DIR/command DIR {{ inventory_hostname }} %s %s %d %d %s\n"
                .formatted(
                        name,
                        pick(List.of("a", "b", "c", "ab", "bc", "abc")),
                        failures,
                        pick(List.of(1, 2, 124, 255)),
                        value);
    }

    /** Returns a template whose value depends on what has happened so far. */
    private String generateValue(Place place) {
        if (place.isInRescue() && chance(60)) {
            return "{{ ansible_failed_task.name | default('none') }}-{{ ansible_failed_result.rc | default('none') }}";
        }
        if (results.isEmpty() || chance(15)) {
            return "{{ lookup('file', 'DIR/' ~ inventory_hostname ~ '.log').splitlines() | length }}";
        }
        var owner = chance(35) ? "hostvars." + pick(HOSTS) + "." : "";
        var field = pick(List.of("stdout", "stdout", "stdout", "rc", "attempts", "changed", "failed", "skipped"));
        return "{{ " + owner + pick(results) + "." + field + " | default('none') }}";
    }

    private String generateCondition(Place place) {
        if (!chance(20)) {
            return "";
        }
        if (results.isEmpty() || place.isInAlways() || chance(30)) {
            return "when: inventory_hostname != '" + pick(HOSTS) + "'\n";
        }
        var result = pick(results);
        return "when: " + result + " is defined and " + result + " is "
                + pick(List.of("succeeded", "failed", "changed", "not skipped")) + "\n";
    }

    private <T> T pick(List<T> values) {
        return values.get(random.nextInt(values.size()));
    }

    private boolean chance(int percent) {
        return random.nextInt(100) < percent;
    }
}
