package dev.runbook.cli.differential;

import dev.runbook.AnsibleBinary;
import dev.runbook.cli.differential.Scenario.Step;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;

/** Applies scenarios with the real ansible-playbook. The property {@code differential.ansible} selects the binary. */
final class Ansible {
    private static final Path PLUGINS =
            Path.of("src/test/resources/differential").toAbsolutePath();

    /** The connection plugin, on which every result depends. */
    static final Path CONNECTION = PLUGINS.resolve("forked.py");

    /** Ansible takes longer to start than to apply a scenario, so one playbook has this many. */
    private static final int BATCH_SIZE = 20;

    /** What Ansible did. {@code failure} is the message of the task that failed. */
    record Result(Optional<String> failure, Tree tree, Map<String, String> fetched) {}

    private Ansible() {}

    /** Returns everything that Ansible gets for a scenario, without the paths of a real site. */
    static String describe(Scenario scenario) {
        return "seed " + scenario.seed() + "\n" + scenario.toSetupScript()
                + formatTasks(scenario, new Site(Path.of("/site"), Path.of("/memory/site")))
                + new TreeMap<>(ScenarioGenerator.SOURCES);
    }

    static List<Result> apply(Path parent, List<Scenario> scenarios) throws IOException {
        var results = new ArrayList<Result>();
        for (int first = 0; first < scenarios.size(); first += BATCH_SIZE) {
            results.addAll(
                    applyBatch(parent, scenarios.subList(first, Math.min(scenarios.size(), first + BATCH_SIZE))));
        }
        return results;
    }

    private static List<Result> applyBatch(Path parent, List<Scenario> scenarios) throws IOException {
        var sites = new ArrayList<Site>();
        try {
            var playbook = new StringBuilder("- hosts: all\n  gather_facts: false\n  tasks:\n");
            for (var scenario : scenarios) {
                var site = Site.create(parent);
                sites.add(site);
                Site.run("sh", "-ec", site.toLocalPaths(scenario.toSetupScript()));
                playbook.append("  - block:\n").append(formatTasks(scenario, site));
                playbook.append(
                        "    rescue:\n    - debug: {msg: \"scenario %d failed: {{ ansible_failed_result.msg }}\"}\n"
                                .formatted(sites.size() - 1));
            }
            var output = runPlaybook(sites.getFirst().directory(), playbook.toString());
            var results = new ArrayList<Result>();
            for (var site : sites) {
                // An error message quotes the preceding lines of the playbook, so the match must include the JSON key.
                var failure = Pattern.compile("\"msg\": \"scenario " + results.size() + " failed: (.*)")
                        .matcher(output)
                        .results()
                        .map(match -> site.toHostPaths(match.group(1)))
                        .map(message -> message.replace(site.directory() + "/", ""))
                        .findFirst();
                results.add(new Result(failure, site.readTree(), site.readFetchedFiles()));
            }
            return results;
        } finally {
            for (var site : sites) {
                site.close();
            }
        }
    }

    private static String formatTasks(Scenario scenario, Site site) {
        var tasks = new StringBuilder();
        for (var step : scenario.steps()) {
            tasks.append("    - " + toTask(step, site).toYaml() + "\n").append(chooseTemporaryDirectory(step, site));
        }
        return site.toLocalPaths(tasks.toString());
    }

    private static String runPlaybook(Path directory, String playbook) throws IOException {
        return Site.run(
                "sh",
                "-c",
                "umask 022; exec \"$@\"",
                "sh",
                "env",
                "LC_ALL=C.UTF-8",
                "PYTHONDONTWRITEBYTECODE=1",
                "ANSIBLE_PIPELINING=1",
                "ANSIBLE_CONNECTION_PLUGINS=" + PLUGINS,
                "ANSIBLE_HOME=" + directory.resolve("ansible"),
                "ANSIBLE_REMOTE_TMP=" + directory.resolve("ansible-remote"),
                AnsibleBinary.find(),
                "--inventory=host,",
                "--connection=forked",
                "--extra-vars=ansible_python_interpreter={{ansible_playbook_python}}",
                Files.writeString(directory.resolve("playbook.yml"), playbook).toString());
    }

    /**
     * Returns the variables of a task that writes a file. Ansible's result depends on where its temporary directory is.
     * A replaced file keeps its ACL and extended attributes only if that directory is on the same file system, and a new
     * file inherits a default ACL only if it is not. A documented difference: runbook always does both.
     */
    private static String chooseTemporaryDirectory(Step step, Site site) {
        if (!List.of("copy", "template", "lineinfile", "blockinfile").contains(step.type())) {
            return "";
        }
        return """
                  vars:
                    named: "%s"
                    file_name: "%s"
                    target: "{{ named ~ '/' ~ file_name if named is directory else named%s }}"
                    same: "{{ (target | dirname | realpath is match('%s')) == (target is exists) }}"
                    ansible_remote_tmp: "{{ '%s' if same | bool else '%s' }}"
            """.formatted(
                step.parameters().getOrDefault("dest", step.parameters().get("path")),
                Path.of(step.parameters().getOrDefault("src", "").toString()).getFileName(),
                step.parameters().containsKey("path") ? " | realpath" : "",
                Scenario.MEMORY,
                site.temporaryMemory(),
                site.directory().resolve("ansible-remote"));
    }

    private static Step toTask(Step step, Site site) {
        var task = new Step(step.type().replace('-', '_'), step.parameters()).without("undo");
        for (var name : List.of("owner", "group")) {
            if (task.parameters().get(name) instanceof Integer id) {
                task = task.with(name, id.toString());
            }
        }
        for (var name : List.of("src", "dest")) {
            if (!step.type().equals("file") && task.parameters().get(name) instanceof String path) {
                task = path.startsWith("/") ? task : task.with(name, site.directory() + "/" + path);
            }
        }
        if (task.parameters().containsKey("content")
                || Objects.equals(task.parameters().get("force"), false)) {
            // A documented difference: `content` is not written through a link to a directory, where Ansible would give
            // the file a random name. With a trailing slash, Ansible refuses too. Likewise, Ansible looks into
            // such a directory for `force: false` only with a trailing slash.
            task = task.with(
                    "dest",
                    "{{ \"%s\" ~ ('/' if \"%1$s\" is directory else '') }}"
                            .formatted(task.parameters().get("dest")));
        }
        if (task.parameters().containsKey("remote_src")) {
            // A documented difference: a file from the host is written like a file from the controller.
            task = task.with(
                    "remote_src",
                    "{{ \"%s\" is directory }}".formatted(task.parameters().get("src")));
        }
        if (task.type().endsWith("infile")) {
            // A documented difference: the owner and mode apply to the edited file, and not to a link that leads to it.
            task = task.with(
                    "path",
                    "{{ \"%s\" | realpath if \"%1$s\" is link else \"%1$s\" }}"
                            .formatted(task.parameters().get("path")));
        }
        if (task.parameters().containsKey("recurse")) {
            // A documented difference: links in the directory are not followed.
            task = task.with("follow", false)
                    .with(
                            "path",
                            "{{ \"%s\" | realpath if \"%1$s\" is directory else \"%1$s\" }}"
                                    .formatted(task.parameters().get("path")));
        }
        if ("link".equals(task.parameters().get("state")) && !task.parameters().containsKey("force")) {
            // A documented difference: the target of a link need not exist. Ansible allows that only with `force`,
            // which would also replace a file.
            task = task.with(
                    "force",
                    "{{ \"%s\" is link or \"%1$s\" is not exists }}"
                            .formatted(task.parameters().get("path")));
        }
        return task;
    }
}
