package dev.runbook.cli;

import dev.runbook.cli.apply.ApplyWorkflow;
import dev.runbook.cli.environment.CommandEnvironment;
import dev.runbook.cli.log.DiagnosticLog;
import dev.runbook.cli.options.ConnectionOptions;
import dev.runbook.cli.options.OutputOptions;
import dev.runbook.cli.options.RunbookTargetOptions;
import dev.runbook.cli.options.ShippedFileLocator;
import dev.runbook.cli.terminal.ReportCollector;
import dev.runbook.cli.terminal.Terminal;
import dev.runbook.engine.controller.caller.UsageException;
import dev.runbook.engine.controller.store.RunStore;
import dev.runbook.engine.formats.io.Resources;
import dev.runbook.engine.formats.io.TemporaryDirectory;
import dev.runbook.engine.language.RunbookLoadRequest;
import dev.runbook.engine.transport.Node;
import dev.runbook.engine.transport.NodeSet;
import dev.runbook.engine.transport.factory.NodeFactory;
import dev.runbook.engine.transport.shell.script.ShellSettings;
import dev.runbook.engine.transport.ssh.SshSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPairGenerator;
import java.security.Signature;
import java.time.Clock;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import javax.crypto.Cipher;
import javax.crypto.KeyAgreement;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;

/**
 * The workload from which the JVM records the startup cache ({@code -XX:AOTCacheOutput}). It runs during a build or an
 * installation, so it opens no network connection and changes only temporary directories.
 *
 * <p>Run it with the JVM options in src/dist/training.options.
 */
public final class StartupTraining {
    private static final String INVENTORY = """
        all:
          vars: {ansible_user: root, ansible_port: 22, ansible_ssh_common_args: -o ConnectTimeout=5}
          hosts: {a: {ansible_host: a.invalid}, b: {ansible_host: b.invalid}}
        """;

    private static final String PLAYBOOK = """
        - hosts: all
          gather_facts: false
          serial: 1
          vars:
            app: '{{ directory }}/{{ inventory_hostname }}'
          tasks:
            - file: {path: '{{ app }}', state: directory, mode: '0755'}
            - template: {src: app.j2, dest: '{{ app }}/app.conf', mode: '0644'}
            - copy: {src: app.j2, dest: '{{ app }}/{{ item }}.conf'}
              loop: [copy]
              when: release == 'first'
            - command: {argv: [echo, ready]}
              changed_when: false
        """;

    /** Each command needs the previous result, so each one is a stage. */
    private static final String STAGED_PLAYBOOK = """
        - hosts: all
          gather_facts: false
          tasks:
            - {command: echo ready, register: previous}
            - {command: {argv: [echo, '{{ previous.stdout }}']}, register: previous}
            - {command: 'echo {{ previous.stdout }}', register: previous}
            - {shell: 'echo {{ previous.stdout | quote }}', when: previous.rc == 0}
        """;

    private static final String ROLE_PLAYBOOK = """
        - hosts: all
          tasks:
            - import_role: {name: app}
        """;

    /** The files of a role that uses the usual constructs of public roles. */
    private static final Map<String, String> ROLE = Map.of(
            "defaults/main.yml", """
        app: '{{ directory }}/{{ inventory_hostname }}'
        settings: {port: 80, names: [one, two]}
        """,
            "handlers/main.yml", """
        - {name: Reload, command: 'true'}
        """,
            "templates/role.j2", """
        {{ 'A training run' | comment }}
        {% for key, value in settings.items() | sort if value is defined %}
        {{ key | upper }} = {{ value | join(' ') if value is iterable else value | int }}
        {% endfor %}
        """,
            "tasks/item.yml", """
        - {stat: {path: '{{ app }}/{{ name }}'}, register: found}
        - file: {path: '{{ app }}/{{ name }}', mode: go-w}
          when: found.stat.exists | bool
        - set_fact: {seen: '{{ seen | default([]) + [name] }}'}
        """,
            "tasks/main.yml", """
        - include_vars: '{{ item }}'
          with_first_found: [missing.yml, '{{ role_path }}/defaults/main.yml']
          tags: always
        - name: Configure {{ ansible_facts.system }}
          when: ansible_facts.system | lower is not match('windows')
          block:
            - {template: {src: role.j2, dest: '{{ app }}/role.conf', mode: '0644'}, notify: Reload}
            - lineinfile: {path: '{{ app }}/lines', regexp: '^{{ item }}', line: '{{ item }} on', create: true}
              with_items: '{{ settings.names }}'
            - replace: {path: '{{ app }}/lines', regexp: 'off$', replace: 'on'}
        - shell: 'test {{ item }} = one && echo {{ item }}'
          loop: '{{ settings.names | flatten | unique }}'
          register: tests
          changed_when: false
          failed_when: false
        - include_tasks: item.yml
          loop: [role.conf, missing]
          loop_control: {loop_var: name}
        - {getent: {database: passwd, key: root}, ignore_errors: true}
        - file: {path: '{{ app }}/{{ item }}', state: absent}
          loop: "{{ tests.results | selectattr('rc', 'equalto', 0) | map(attribute='stdout') | difference(seen) | list }}"
        """);

    /** These tasks would change the machine, so they are only planned for simulated hosts. */
    private static final String SYSTEM_PLAYBOOK = """
        - hosts: web1
          tasks:
            - apt: {name: nginx}
            - package: {name: [telnet], state: absent}
            - group: {name: app}
            - user: {name: app, shell: /bin/false, password: '*'}
            - file: {path: ~root/.rhosts, state: absent}
            - copy: {content: text, dest: /etc/motd, owner: root, group: root}
            - mount: {path: /tmp, src: tmpfs, fstype: tmpfs, state: present}
            - sysctl: {name: vm.swappiness, value: '1'}
            - package_facts: {}
        """;

    private StartupTraining() {}

    public static void main(String[] arguments) throws GeneralSecurityException, IOException, UsageException {
        try (var logs = TemporaryDirectory.create(CommandEnvironment.ofProcess()::printWarningAtExit)) {
            DiagnosticLog.enable(logs.path(), /* printsToStandardError= */ false, "training");
            train();
        }
    }

    private static void train() throws GeneralSecurityException, IOException, UsageException {
        loadListedClasses();
        runSshAlgorithms();
        requireSuccess(Main.execute(CommandEnvironment.ofProcess(), "demo", "--simulate"));
        // The name "simulated" could be a file of another user in the working directory.
        var simulated = new ShippedFileLocator(CommandEnvironment.ofProcess())
                .installationDirectory()
                .resolve("inventory/simulated.yml");
        // The user's own settings may make doctor fail, which only leaves its classes out of the cache.
        var _ = Main.execute(CommandEnvironment.ofProcess(), "doctor", "-i", simulated.toString(), "--duration", "2s");
        Main.buildCommandLine(CommandEnvironment.ofProcess(), "apply")
                .parseArgs("apply", "restore", "-i", "simulated", "-e", "name=value", "--yes");
        try (var directory = TemporaryDirectory.create(CommandEnvironment.ofProcess()::printWarningAtExit)) {
            // The runs create the files, change them, and find them unchanged.
            for (var release : List.of("first", "second", "second")) {
                applyToLocalShells(directory.path(), PLAYBOOK, release);
            }
            applyToLocalShells(directory.path(), STAGED_PLAYBOOK, "second");
            applyRole(directory.path());
            planLargePlaybook(directory.path());
            planForSimulatedHosts(directory.path(), SYSTEM_PLAYBOOK);
        }
    }

    private static void applyRole(Path directory) throws IOException, UsageException {
        for (var file : ROLE.entrySet()) {
            var path = directory.resolve("roles/app").resolve(file.getKey());
            Files.createDirectories(path.getParent());
            Files.writeString(path, file.getValue());
        }
        applyToLocalShells(directory, ROLE_PLAYBOOK, "second");
    }

    /** Runs the code for one task on one host often enough for the JVM to compile it. */
    private static void planLargePlaybook(Path directory) throws IOException {
        var playbook = new StringBuilder(PLAYBOOK.replace("serial: 1", "name: Large"));
        for (int file = 0; file < 15; file++) {
            playbook.append("    - template: {src: app.j2, dest: '{{ app }}/%d.conf'}\n".formatted(file));
            playbook.append("    - copy: {content: 'release {{ release }}', dest: /etc/%d.txt}\n".formatted(file));
        }
        planForSimulatedHosts(directory, playbook.toString());
    }

    private static void planForSimulatedHosts(Path directory, String playbook) throws IOException {
        var site = Files.writeString(directory.resolve("simulated.yml"), playbook);
        var hosts = Files.writeString(directory.resolve("hosts.ini"), "web[1:40] directory=/srv release=first\n");
        // The user's own settings may make the plan fail, which only leaves its methods out of the cache.
        var _ = Main.execute(
                CommandEnvironment.ofProcess(), "plan", site.toString(), "-i", hosts.toString(), "--simulate");
    }

    /** Loads the classes that only connections to real hosts and members need. See src/dist/list-startup-classes. */
    private static void loadListedClasses() {
        for (var name : Resources.readText(StartupTraining.class, "startup-classes.txt")
                .lines()
                .toList()) {
            try {
                Class.forName(name, false, StartupTraining.class.getClassLoader());
            } catch (ClassNotFoundException | LinkageError e) {
                // startup-classes.txt may name a class that this platform or library version lacks.
                System.err.println("not cached: " + e);
            }
        }
    }

    /**
     * Runs the usual algorithms of an SSH connection, so that the JVM later compiles them as soon as they are loaded.
     * Otherwise, the threads of all hosts interpret them at the same time, and leave little CPU time for the compiler.
     */
    private static void runSshAlgorithms() throws GeneralSecurityException {
        for (int connection = 0; connection < 4; connection++) {
            var exchangeKeys = KeyPairGenerator.getInstance("X25519").generateKeyPair();
            var agreement = KeyAgreement.getInstance("X25519");
            agreement.init(exchangeKeys.getPrivate());
            agreement.doPhase(exchangeKeys.getPublic(), true);
            var secret = agreement.generateSecret();

            var hostKeys = KeyPairGenerator.getInstance("Ed25519").generateKeyPair();
            var signer = Signature.getInstance("Ed25519");
            signer.initSign(hostKeys.getPrivate());
            signer.update(secret);
            var signature = signer.sign();
            signer.initVerify(hostKeys.getPublic());
            signer.update(secret);
            var _ = signer.verify(signature);

            var cipher = Cipher.getInstance("AES/GCM/NoPadding");
            cipher.init(
                    Cipher.ENCRYPT_MODE,
                    new SecretKeySpec(secret, 0, 16, "AES"),
                    new GCMParameterSpec(128, secret, 16, 12));
            var _ = cipher.doFinal(new byte[32 * 1024]);
        }
    }

    private static void applyToLocalShells(Path directory, String playbook, String release)
            throws IOException, UsageException {
        Files.writeString(directory.resolve("app.j2"), "host = {{ inventory_hostname }}\nrelease = {{ release }}\n");
        // The user's settings for Ansible could make the playbook fail.
        var settings = Files.writeString(directory.resolve("ansible.cfg"), "");
        var environment = CommandEnvironment.ofProcess();
        var request = new RunbookLoadRequest(
                Files.writeString(directory.resolve("site.yml"), playbook),
                List.of(Files.writeString(directory.resolve("inventory.yml"), INVENTORY)),
                RunbookTargetOptions.toInputArguments(List.of("directory=" + directory, "release=" + release)),
                Optional.empty(),
                Set.of(),
                RunbookTargetOptions.toInvocationEnvironment(environment)
                        .with(Map.of("ANSIBLE_CONFIG", settings.toString())));
        var factory = new NodeFactory(SshSettings.defaults(directory), ShellSettings.defaults());
        var workflow = new ApplyWorkflow(
                ReportCollector.none(Terminal.of(environment, new OutputOptions()), Clock.systemUTC()),
                RunStore.forDirectory(directory.resolve("state")),
                _ -> hosts -> {
                    var nodes = new LinkedHashMap<String, Node>();
                    for (var host : hosts) {
                        var runs = directory.resolve("runs-of-" + host.name());
                        nodes.put(host.name(), factory.createLocalhostNode(host.name(), runs));
                    }
                    return new NodeSet(nodes);
                });
        requireSuccess(workflow.apply(
                        request, new ConnectionOptions(environment), new ApplyWorkflow.ApplySettings(true, false, true))
                .number());
    }

    private static void requireSuccess(int status) {
        if (status != 0) {
            throw new IllegalStateException("a training run exited with status " + status);
        }
    }
}
