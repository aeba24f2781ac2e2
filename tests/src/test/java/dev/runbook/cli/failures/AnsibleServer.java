package dev.runbook.cli.failures;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.runbook.AnsibleBinary;
import dev.runbook.cli.failures.AnsibleRun.Outcome;
import dev.runbook.cli.failures.AnsibleRun.TaskRun;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;

/** Runs playbooks with the real Ansible and {@code any_errors_fatal}. Ansible's start is paid only once. */
final class AnsibleServer implements AutoCloseable {
    private static final Path FILES = BootedHosts.RESOURCES.resolve("ansible");

    /** A module imports Ansible's package after it has entered a host, so the package has the same path in both. */
    private static final String START = """
            mount -t tmpfs run /run
            ln -s "$0" /run/ansible
            umask 022
            exec /usr/bin/python3 "$1"
            """;

    private final Path directory;
    private final Path image;
    private final Path log;

    /** The link to Ansible's package, which a host mounts when it boots. */
    private final Path link;

    private final Process process;

    AnsibleServer(Path parent, Path image) throws IOException {
        this.image = image;
        directory = Files.createDirectory(parent.resolve("ansible"));
        log = directory.resolve("log");
        link = Files.createSymbolicLink(Path.of(image + ".ansible"), AnsibleBinary.findPythonPath());
        var builder =
                new ProcessBuilder("unshare", "--mount", "sh", "-ec", START, link.toString(), FILES + "/server.py");
        builder.environment().clear();
        builder.environment()
                .putAll(Map.of(
                        "PATH", "/usr/sbin:/usr/bin",
                        "LC_ALL", "C.UTF-8",
                        "PYTHONDONTWRITEBYTECODE", "1",
                        "PYTHONPATH", "/run/ansible:" + BootedHosts.RESOURCES.resolveSibling("differential"),
                        "ANSIBLE_CONFIG", FILES + "/ansible.cfg"));
        process = builder.redirectError(log.toFile()).start();
    }

    /** Applies a playbook to new hosts, and reads the hosts after each task. */
    AnsibleRun run(Playbook playbook, Fault fault) throws IOException {
        try (var hosts = new BootedHosts(image)) {
            fault.inject(hosts);
            var files = hosts.readFiles();
            send("--inventory=" + hosts.writeInventoryForAnsible(directory) + "\t"
                    + Files.writeString(directory.resolve("site.yml"), playbook.text()));

            var tasks = new ArrayList<TaskRun>();
            var line = receive();
            while (line.getFirst().equals("task")) {
                var name = line.get(1);
                SortedMap<String, Outcome> outcomes = new TreeMap<>();
                send("proceed");
                for (line = receive(); line.getFirst().equals("result"); line = receive()) {
                    outcomes.put(line.get(1), Outcome.valueOf(line.get(2)));
                }
                if (!outcomes.isEmpty()) {
                    var before = files;
                    files = hosts.readFiles();
                    tasks.add(new TaskRun(name, outcomes, AnsibleRun.findChanges(before, files)));
                }
            }
            if (!line.getFirst().equals("end")) {
                throw new IOException("Ansible printed " + line + ":\n" + Files.readString(log));
            }
            return new AnsibleRun(tasks, hosts.readCommands());
        }
    }

    private void send(String line) throws IOException {
        process.outputWriter(UTF_8).append(line).append('\n').flush();
    }

    private List<String> receive() throws IOException {
        return List.of(Objects.requireNonNullElse(process.inputReader(UTF_8).readLine(), "nothing")
                .split("\t", -1));
    }

    @Override
    public void close() throws IOException {
        process.getOutputStream().close();
        process.onExit().join();
        Files.delete(link);
    }
}
