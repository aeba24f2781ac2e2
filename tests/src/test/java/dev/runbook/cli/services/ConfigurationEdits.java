package dev.runbook.cli.services;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import tools.jackson.databind.json.JsonMapper;

/** Generates tasks that each edit their own file in {@code /mnt}. The files avoid the documented differences from Ansible. */
final class ConfigurationEdits {
    private final SplittableRandom random;
    private final StringBuilder setup = new StringBuilder(":");
    private final List<Map<String, Object>> tasks = new ArrayList<>();

    ConfigurationEdits(long seed, int rounds) {
        random = new SplittableRandom(seed);
        for (int round = 0; round < rounds; round++) {
            addOption();
            addOption();
            addLimit();
            addJob();
            addKey();
            addMount();
        }
    }

    /** Returns the script that writes the initial files. */
    String setup() {
        return setup.toString();
    }

    String tasksAsJson() {
        return JsonMapper.shared().writeValueAsString(tasks);
    }

    private void addOption() {
        var arguments = add(
                "community.general.ini_file",
                "path",
                "# top",
                "a=0",
                "[one]",
                "a = 1",
                " a=2",
                "#a = 3",
                "; a",
                "ab = 1",
                "",
                "[ two ]",
                "b",
                "  # a=1",
                "a =",
                "# end");
        choose(arguments, "section", "", "one", "one", "two", "new");
        choose(arguments, "state", "present", "present", "absent");
        choose(
                arguments,
                "option",
                "absent".equals(arguments.get("state")) && arguments.containsKey("section") ? "" : "a",
                "a",
                "a",
                "b");
        for (var flag :
                List.of("exclusive", "no_extra_spaces", "ignore_spaces", "allow_no_value", "modify_inactive_option")) {
            choose(arguments, flag, "", "", true, false);
        }
        if (random.nextBoolean()) {
            choose(arguments, "value", 1, "2", "x, y", true);
        } else if (!Boolean.TRUE.equals(arguments.get("allow_no_value"))) {
            choose(arguments, "values", List.of("2", "1"), List.of("4", "3", "4"));
        }
    }

    private void addLimit() {
        var arguments = add(
                "community.general.pam_limits",
                "dest",
                "# top",
                "* soft nofile 10",
                "",
                "*\thard  nofile unlimited",
                "@ops - nofile 30",
                "#* - nofile 1");
        choose(arguments, "domain", "*", "*", "@ops");
        choose(arguments, "limit_type", "soft", "hard", "-");
        choose(arguments, "limit_item", "nofile");
        choose(arguments, "value", 5, 10, "20", "unlimited", -1);
        choose(arguments, random.nextBoolean() ? "use_max" : "use_min", true, false);
        choose(arguments, "comment", "", "a reason");
    }

    private void addJob() {
        var arguments = add(
                "cron",
                "cron_file",
                "# top",
                "A=1",
                "#Ansible: A\n* * * * * root one",
                "* * * * * root two",
                "B=\"two\"",
                "#Ansible: B\n@daily root one",
                "");
        choose(arguments, "name", "A", "B", "C");
        choose(arguments, "user", "root");
        choose(arguments, "job", "one", "two");
        choose(arguments, "env", false, false, true);
        choose(arguments, "disabled", false, false, true);
        choose(arguments, "state", "present", "present", "absent");
        if (random.nextBoolean()) {
            choose(arguments, "special_time", "", "daily");
        } else {
            choose(arguments, "minute", "", 5, "*/10", "1-5,30");
        }
    }

    private void addKey() {
        var arguments = add(
                "ansible.posix.authorized_key",
                "path",
                "# top",
                "ssh-rsa AAAA one",
                "no-pty,command=\"a b\" ssh-ed25519 BBBB two words",
                "",
                "ssh-rsa CCCC three");
        choose(arguments, "user", "root");
        choose(arguments, "manage_dir", false);
        choose(
                arguments,
                "key",
                "ssh-rsa AAAA one",
                "ssh-ed25519 BBBB two words\n",
                "ssh-rsa DDDD\n# note\nssh-rsa AAAA other");
        choose(arguments, "key_options", "", "no-pty,command=\"a b\"");
        choose(arguments, "comment", "", "", "one");
        choose(arguments, "exclusive", false, false, true);
        choose(arguments, "state", "present", "present", "absent");
    }

    private void addMount() {
        var arguments = add(
                "ansible.posix.mount",
                "fstab",
                "# top",
                "/dev/a  /a\\040b\text4 defaults 0 0",
                "/dev/a none swap sw 0 0",
                "/dev/b none swap defaults 0 0",
                "#/dev/a swap swap sw 0 0",
                "",
                "/dev/b swap swap sw 0 0");
        choose(arguments, "name", "/a b", "none", "swap");
        choose(arguments, "state", "present", "present", "absent", "absent_from_fstab");
        choose(arguments, "src", "/dev/a", "present".equals(arguments.get("state")) ? "/dev/b" : "");
        choose(arguments, "fstype", "swap", "/a b".equals(arguments.get("name")) ? "ext4" : "swap");
        choose(arguments, "opts", "", "sw");
        choose(arguments, "boot", "", "", false);
        choose(arguments, "passno", "", "", 2);
    }

    /** Adds a task whose file has the first line and some of the others. Returns the modifiable arguments. */
    private Map<String, Object> add(String module, String pathArgument, String first, String... others) {
        var path = "/mnt/" + tasks.size();
        setup.append("; (umask 077; printf '%s\\n' '").append(first);
        for (var line : others) {
            if (random.nextInt(4) > 0) {
                setup.append('\n').append(line);
            }
        }
        setup.append("' >").append(path).append(')');
        var arguments = new TreeMap<String, Object>(Map.of(pathArgument, path));
        tasks.add(Map.of(module, arguments));
        return arguments;
    }

    /** An empty string omits the argument. */
    private void choose(Map<String, Object> arguments, String name, Object... values) {
        var value = values[random.nextInt(values.length)];
        if (!value.equals("")) {
            arguments.put(name, value);
        }
    }
}
