package dev.runbook.cli.schedule;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.cli.terminal.ExitCode;
import dev.runbook.cli.testing.CliResult;
import dev.runbook.cli.testing.CliRunner;
import dev.runbook.cli.testing.ClusterShell;
import dev.runbook.cli.testing.SigningKey;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.AnnotatedElementContext;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.io.TempDirFactory;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Verifies that {@code runbook schedule render} detects errors before an unattended run would hit them. */
@Tag("slow")
class ScheduleCommandTest {
    private static final String RECIPIENT = "encrypt_to=age1rh6vmqqhzn6fwdq8p6v5m4ta27vfqdyq5cahdm26gzjtj3sc3g3q08hnu3";
    private static final String NEW_DIRECTORY = "/var/backups/not-yet-created";

    @TempDir(factory = VisibleDirectory.class)
    private Path directory;

    /** A service cannot read home directories or /tmp, where this checkout may be. */
    static final class VisibleDirectory implements TempDirFactory {
        @Override
        public Path createTempDirectory(AnnotatedElementContext element, ExtensionContext extension)
                throws IOException {
            return Files.createTempDirectory(Path.of("/dev/shm"), "runbook");
        }
    }

    @BeforeEach
    void install() throws IOException {
        shell("cp -r '%s/runbooks' . && touch runbook && chmod -R a+rX .".formatted(CliRunner.home()));
        Files.writeString(directory.resolve("hosts.ini"), "[etcd]\ncp1\n[kube_control_plane]\n");
    }

    private void shell(String script) throws IOException {
        new ClusterShell(directory, Map.of()).run(script);
    }

    @Test
    void doesNotOverwriteExistingFiles() throws IOException {
        var output = directory.resolve("rendered");
        var arguments = new String[] {
            "--cron", "--at", "@daily", "-e", "to=" + NEW_DIRECTORY + "/", "--output", output.toString(), "--json"
        };

        assertThat(render(arguments).expect(ExitCode.DONE).stdout())
                .contains("\"type\":\"file-written\"", "\"content\":\"schedule\"");
        assertThat(Files.readString(output.resolve("runbook-backup-hosts")))
                .contains("@daily runbook ", " " + directory + "/runbooks/backup.yml ")
                .contains("install -d -o runbook -m 700 " + NEW_DIRECTORY + "\n");
        assertThat(render(arguments).expect(ExitCode.BAD_INPUT).stderr()).contains("already exists");
    }

    @Test
    void rendersServiceThatShipsTheLog() throws Exception {
        SigningKey.create(directory);
        assertThat(renderShipper("-e", "sign_with=signing.key")
                        .expect(ExitCode.DONE)
                        .stdout())
                .contains(
                        "# runbook-ship-prod.service",
                        "Restart=always",
                        "WantedBy=multi-user.target",
                        " backups ship s3://bucket/prod -i ")
                .contains(" --encrypt-to " + RECIPIENT.substring("encrypt_to=".length())
                        + " --sign-with ${CREDENTIALS_DIRECTORY}/signing.key --private-key ")
                .contains("LoadCredential=signing.key:" + directory + "/signing.key\n")
                .doesNotContain(".timer");
        assertRefused(renderShipper("-e", "ansible_user=ops"), "only from the inventory");
    }

    private CliResult renderShipper(String... options) {
        var arguments = new ArrayList<>(List.of("schedule", "render", "--systemd", "--ship", "-i", "hosts.ini"));
        arguments.addAll(List.of("-e", "to=s3://bucket/prod", "-e", RECIPIENT));
        arguments.addAll(List.of(options));
        return run(arguments);
    }

    private static void assertRefused(CliResult result, String... parts) {
        assertThat(result.expect(ExitCode.BAD_INPUT).stderr().replaceAll("\\s+", " "))
                .contains(parts);
    }

    @Test
    void passesPrivateFilesToServiceAndRefusesThemForCron() throws Exception {
        SigningKey.create(directory);
        shell("umask 077; echo 'sign_with: signing.key' >values.yml; touch store.key; age-keygen -o backup.key");
        var store = "sftp://host/prod?key=";
        var inputs = " backup-offsite -i hosts.ini -e @values.yml -e " + RECIPIENT + " -e to=" + store + directory
                + "/store.key";

        assertThat(renderLine("--systemd" + inputs).expect(ExitCode.DONE).stdout())
                .contains(
                        "-e @${CREDENTIALS_DIRECTORY}/values.yml",
                        "sign_with=${CREDENTIALS_DIRECTORY}/signing.key",
                        store + "${CREDENTIALS_DIRECTORY}/store.key");
        assertRefused(renderLine("--cron" + inputs), "chown runbook " + directory + "/signing.key");
        assertRefused(renderLine("--systemd" + inputs + " -e sign_with=missing.key"), "missing.key does not exist");
        assertThat(renderLine(
                                "--systemd drill -i hosts.ini -e snapshot=s3://b/prod?endpoint=http://h:1 --identity backup.key")
                        .expect(ExitCode.DONE)
                        .stdout())
                .contains(
                        "snapshot=s3://b/prod?endpoint=http://h:1",
                        "RUNBOOK_AGE_IDENTITY=${CREDENTIALS_DIRECTORY}/backup.key");
    }

    @Test
    void replacesOrRefusesUnreadableKeyOfInventory() throws IOException {
        shell("umask 077; touch own.key; printf '[all:vars]\\nansible_ssh_private_key_file=own.key\\n' >>hosts.ini");

        assertThat(renderLine("--systemd maintain -i hosts.ini")
                        .expect(ExitCode.DONE)
                        .stdout())
                .contains("-e ansible_ssh_private_key_file=${CREDENTIALS_DIRECTORY}/ssh-key");
        assertThat(renderJob("maintain").expect(ExitCode.DONE).stdout())
                .contains("ansible_ssh_private_key_file=/etc/runbook/secret/ssh-key");
        assertRefused(renderShipper(), "own.key of the inventory; remove ansible_ssh_private_key_file");
    }

    @Test
    void refusesJobThatWouldLackItsVariables() throws IOException {
        var line = "--systemd maintain -i hosts.ini";
        shell("mkdir -m 755 group_vars; umask 077; echo 'a: 1' >group_vars/all.yml");
        assertRefused(renderLine(line), "chown runbook " + directory + "/group_vars/all.yml");
        shell("chmod 644 group_vars/all.yml; chmod 700 runbooks/parts");
        assertRefused(renderLine(line), "cannot enter " + directory + "/runbooks/parts");
        shell("chmod 755 runbooks/parts; printf '[defaults]\\nremote_user=ops\\n' >ansible.cfg");
        assertRefused(renderLine(line), "without ansible_user, which is set in ansible.cfg");
        shell("printf '[defaults]\\nprivate_key_file=own.key\\n' >ansible.cfg");
        renderShipper().expect(ExitCode.DONE);
    }

    @Test
    void requiresVaultPasswordThatSudoNeeds() throws IOException {
        Files.writeString(Files.createDirectory(directory.resolve("group_vars")).resolve("all.yml"), """
        ansible_become: true
        ansible_become_password: !vault |
          $ANSIBLE_VAULT;1.1;AES256
          30393561633462653230626261626530323236653162383437313165633363633062346134303838
          3264313036626639346461396337363261316663616534310a303261613861636631373534366639
          32343832306165373933316462363761643239306131383238646463613333343863326365363932
          3137333661636662650a623537383137396530346663656432613665363633303366386265383638
          3435
        """);
        shell("umask 077; echo example >vault");
        var line = "--systemd maintain -i hosts.ini";

        assertRefused(renderLine(line), "no sudo password for cp1", "--vault-password-file");
        assertThat(renderLine(line + " --vault-password-file vault")
                        .expect(ExitCode.DONE)
                        .stdout())
                .contains("--vault-password-file ${CREDENTIALS_DIRECTORY}/vault");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
    /var/tmp/etcd/       | would be lost
    /run/etcd/           | would be lost
    /home/ann/           | does not allow writing
    /etc/backups/        | does not allow writing
    /var/                | the job cannot write to /var
    /var/backups/etcd.db | each run needs a new file
    backups/             | an absolute path
    s3://bucket/prod     | an unencrypted backup
    """)
    void refusesDestinationThatWouldNotKeepBackups(String destination, String reason) {
        assertRefused(renderLine("--systemd backup -i hosts.ini -e to=" + destination), reason);
    }

    @Test
    void refusesOneStoreForSeveralClusters() throws IOException {
        shell("mkdir all; cp hosts.ini all/a.ini; cp hosts.ini all/b.ini");
        assertRefused(
                renderLine("--kubernetes --image x --clusters all backup-offsite -e to=s3://b/prod -e " + RECIPIENT),
                "several clusters would write");
    }

    private CliResult renderLine(String line) {
        var times = line.startsWith("--systemd") ? "daily " : "@daily ";
        return run(List.of(("schedule render --at " + times + line).split(" ")));
    }

    private CliResult run(List<String> arguments) {
        return new CliRunner(directory.resolve("state"))
                .run(directory, Map.of("RUNBOOK_HOME", directory.toString()), arguments);
    }

    @Test
    void rejectsMissingAndSecretInputValues() {
        assertThat(render("--cron", "--at", "@daily").expect(ExitCode.BAD_INPUT).stderr())
                .contains("missing-input", "-e to=");
        assertThat(render("--cron", "--at", "@daily", "-e", "to=a/", "-e", "ansible_become_password=hunter2")
                        .expect(ExitCode.BAD_INPUT)
                        .stderr())
                .contains("ansible_become_password", "-e @FILE")
                .doesNotContain("hunter2");
    }

    @Test
    void rejectsVariablesOfPlaybookThatAreNamedOrLookLikeSecrets() throws IOException {
        Files.writeString(directory.resolve("site.yml"), "[{hosts: all, tasks: [{ping: }]}]");
        for (var value : List.of("db_password=hunter2", "a=1 apiKey=hunter2", "url=https://ann:hunter2@db/")) {
            assertThat(renderIn("--cron", "site.yml", "-i", "db1,", "-e", value)
                            .expect(ExitCode.BAD_INPUT)
                            .toString())
                    .contains("secret-in-schedule", "-e @FILE")
                    .doesNotContain("hunter2", "`a: VALUE`");
        }
        renderIn("--cron", "site.yml", "-i", "db1,", "-e", "password_file=/etc/app/password")
                .expect(ExitCode.DONE);
    }

    @Test
    void givesPodEveryFileThatItsRunNeeds() throws Exception {
        SigningKey.create(directory);
        var shipped = renderJob(
                "backup-offsite", "-e", "to=s3://bucket/prod", "-e", RECIPIENT, "-e", "sign_with=signing.key");
        assertThat(shipped.expect(ExitCode.DONE).stdout())
                .contains(
                        "- backup-offsite\n",
                        "sign_with=/etc/runbook/secret/signing.key",
                        "--from-file=" + directory + "/signing.key")
                .doesNotContain("backup-offsite.yml");

        Files.writeString(directory.resolve("tasks.yml"), "[{ping: }]");
        Files.writeString(directory.resolve("site.yml"), "[{hosts: all, tasks: [{import_tasks: tasks.yml}]}]");
        assertThat(renderJob("site.yml").expect(ExitCode.DONE).stdout())
                .contains("--from-file=" + directory + "/tasks.yml");
    }

    @Test
    void rejectsRunThatWouldDifferInPod() throws IOException {
        assertThat(renderJob("backup", "-e", "to=/var/backups/etcd/")
                        .expect(ExitCode.BAD_INPUT)
                        .stderr())
                .contains(
                        "local path",
                        "not-runnable-in-pod",
                        "runbook schedule render backup --at @daily --cron -i hosts.ini");

        Files.writeString(Files.createDirectory(directory.resolve("parts")).resolve("tasks.yml"), "[{ping: }]");
        Files.writeString(directory.resolve("site.yml"), "[{hosts: all, tasks: [{import_tasks: parts/tasks.yml}]}]");
        assertThat(renderJob("site.yml").expect(ExitCode.BAD_INPUT).stderr())
                .contains("the job would fail", "parts/tasks.yml");

        Files.writeString(directory.resolve("hosts.ini"), "cp1 db_password=hunter2\n");
        assertThat(renderJob("site.yml").expect(ExitCode.BAD_INPUT).stderr()).contains("must not contain db_password");

        Files.createDirectory(directory.resolve("group_vars"));
        assertThat(renderJob("site.yml").expect(ExitCode.BAD_INPUT).stderr()).contains("without its variables");
    }

    @Test
    void repeatsOnlyTheInputsThatAreNotSecret() throws IOException {
        Files.writeString(directory.resolve("hosts.ini"), "cp1\n");
        Files.createDirectory(directory.resolve("group_vars"));
        Files.writeString(directory.resolve("pin.yml"), "pin: hunter2");
        Files.writeString(directory.resolve("site.yml"), """
            hosts: all
            inputs: {color: string, pin: secret}
            steps: [{debug: {msg: '{{ inputs.color }}'}}]
            """);

        assertThat(renderJob("site.yml", "-e", "color=blue", "-e", "@pin.yml")
                        .expect(ExitCode.BAD_INPUT)
                        .stderr())
                .contains("-e color=blue -e @pin.yml");
    }

    private CliResult renderJob(String... options) {
        var arguments = new ArrayList<>(List.of("--kubernetes", "--image", "example/runbook", "-i", "hosts.ini"));
        arguments.addAll(List.of(options));
        return renderIn(arguments.toArray(String[]::new));
    }

    private CliResult renderIn(String... options) {
        var arguments = new ArrayList<>(List.of("schedule", "render", "--at", "@daily"));
        arguments.addAll(List.of(options));
        return run(arguments);
    }

    @Test
    void validatesCalendarExpressionWithSystemd() {
        assertThat(render("--systemd", "--at", "30 2 * * *", "-e", "to=" + NEW_DIRECTORY + "/")
                        .expect(ExitCode.BAD_INPUT)
                        .stderr())
                .contains("systemd rejected the --at value", "Mon..Fri 02:30");
    }

    @Test
    void doesNotRequireInputThatPrerequisiteRunbookCreates() {
        assertThat(renderLine("--cron make-room -i hosts.ini")
                        .expect(ExitCode.DONE)
                        .stdout())
                .contains("make-room.yml")
                .doesNotContain("snapshot=");
    }

    private CliResult render(String... options) {
        var arguments = new ArrayList<>(List.of("schedule", "render", "backup", "-i", "hosts.ini"));
        arguments.addAll(List.of(options));
        return run(arguments);
    }
}
