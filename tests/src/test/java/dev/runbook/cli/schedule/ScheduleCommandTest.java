package dev.runbook.cli.schedule;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.cli.terminal.ExitCode;
import dev.runbook.cli.testing.CliResult;
import dev.runbook.cli.testing.CliRunner;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Verifies that {@code runbook schedule render} detects errors before an unattended run would hit them. */
@Tag("slow")
class ScheduleCommandTest {
    @TempDir
    private Path directory;

    @Test
    void doesNotOverwriteExistingFiles() throws IOException {
        var output = directory.resolve("rendered");
        var arguments = new String[] {
            "--cron", "--at", "@daily", "-e", "to=/var/backups/", "--output", output.toString(), "--json"
        };

        assertThat(render(arguments).expect(ExitCode.DONE).stdout())
                .contains("\"type\":\"file-written\"", "\"content\":\"schedule\"");
        assertThat(Files.readString(output.resolve("runbook-backup-stacked")))
                .contains("@daily runbook ", " " + CliRunner.shippedRunbook("backup.yml") + " ");
        assertThat(render(arguments).expect(ExitCode.BAD_INPUT).stderr()).contains("already exists");
    }

    @Test
    void rendersServiceThatShipsTheLog() throws IOException {
        var recipient = "age1" + "q".repeat(58);
        // The service cannot read home directories or /tmp, where this checkout may be.
        var home = Files.createSymbolicLink(Path.of("/dev/shm/runbook-" + UUID.randomUUID()), CliRunner.home());
        var arguments = new ArrayList<>(List.of("schedule", "render", "--systemd", "--ship"));
        arguments.addAll(List.of("-i", home + "/inventory/stacked.yml", "-e", "to=s3://bucket/prod"));
        arguments.addAll(List.of("-e", "encrypt_to=" + recipient, "-e", "sign_with=/etc/runbook/signing.key"));
        CliResult service;
        try {
            service = new CliRunner(directory)
                    .run(directory, Map.of("RUNBOOK_HOME", home.toString()), arguments)
                    .expect(ExitCode.DONE);
        } finally {
            Files.delete(home);
        }
        assertThat(service.stdout())
                .contains(
                        "# runbook-ship-prod.service",
                        "Restart=always",
                        "WantedBy=multi-user.target",
                        " backups ship s3://bucket/prod -i ")
                .contains(" --encrypt-to " + recipient + " --sign-with /etc/runbook/signing.key --private-key ")
                .doesNotContain(".timer");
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
    void givesPodEveryFileThatItsRunNeeds() throws IOException {
        Files.writeString(directory.resolve("hosts.ini"), "[etcd]\ncp1\n[kube_control_plane]\n");
        Files.writeString(directory.resolve("signing.key"), "");
        var shipped = renderJob(
                "backup-offsite",
                "-e",
                "to=s3://bucket/prod",
                "-e",
                "encrypt_to=age1" + "q".repeat(58),
                "-e",
                "sign_with=signing.key");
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
        Files.writeString(directory.resolve("hosts.ini"), "[etcd]\ncp1\n[kube_control_plane]\n");
        assertThat(renderJob("backup", "-e", "to=/tmp/")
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
        return new CliRunner(directory.resolve("state")).run(directory, Map.of(), arguments);
    }

    @Test
    void validatesCalendarExpressionWithSystemd() {
        assertThat(render("--systemd", "--at", "30 2 * * *", "-e", "to=/var/backups/")
                        .expect(ExitCode.BAD_INPUT)
                        .stderr())
                .contains("systemd rejected the --at value", "Mon..Fri 02:30");
    }

    @Test
    void doesNotRequireInputThatPrerequisiteRunbookCreates() {
        assertThat(new CliRunner(directory)
                        .run(
                                "schedule",
                                "render",
                                CliRunner.shippedRunbook("make-room.yml").toString(),
                                "-i",
                                CliRunner.home()
                                        .resolve("inventory/stacked.yml")
                                        .toString(),
                                "--cron",
                                "--at",
                                "@daily")
                        .expect(ExitCode.DONE)
                        .stdout())
                .contains("make-room.yml")
                .doesNotContain("snapshot=");
    }

    private CliResult render(String... options) {
        var arguments = new ArrayList<>(List.of(
                "schedule",
                "render",
                CliRunner.shippedRunbook("backup.yml").toString(),
                "-i",
                CliRunner.home().resolve("inventory/stacked.yml").toString()));
        arguments.addAll(List.of(options));
        return new CliRunner(directory.resolve("state")).run(arguments);
    }
}
