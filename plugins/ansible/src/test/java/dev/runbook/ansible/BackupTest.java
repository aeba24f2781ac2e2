package dev.runbook.ansible;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.engine.controller.testing.LocalShellsTestBase;
import dev.runbook.engine.runtime.execute.RunOutcome;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests {@code backup: true}. */
@Tag("slow")
class BackupTest extends LocalShellsTestBase {
    private static final String PLAY = "- hosts: a\n  gather_facts: false\n  tasks:\n";

    /** After the command, only the host can tell whether a task changes its file. */
    private static final String TASKS = """
                - {command: "true", changed_when: false}
                - copy: {dest: DIR/files/copy, content: new, backup: true}
                - copy: {dest: DIR/files/absent, content: new, backup: true}
                - copy: {dest: DIR/files/mode, content: "old\\n", mode: "0600", backup: true}
                - copy: {src: source/, dest: DIR/files, backup: true}
                - template: {src: source/tree, dest: DIR/files/template, backup: true}
                - get_url: {url: "file://DIR/source/tree", dest: DIR/files/get_url, force: true, backup: true}
                - lineinfile: {path: DIR/files/lineinfile, line: new, backup: true}
                - blockinfile: {path: DIR/files/blockinfile, block: new, backup: true}
                - replace: {path: DIR/files/replace, regexp: old, replace: new, backup: true}
                - ini_file: {path: DIR/files/ini_file, section: a, option: b, value: c, backup: true}
                - pam_limits: {dest: DIR/files/pam_limits, domain: a, limit_type: soft, limit_item: core, value: 0, backup: true}
                - mount: {fstab: DIR/files/mount, path: /a, src: a, fstype: tmpfs, state: present, backup: true}
            """;

    private static final List<String> REPLACED = List.of(
            "copy",
            "tree",
            "template",
            "get_url",
            "lineinfile",
            "blockinfile",
            "replace",
            "ini_file",
            "pam_limits",
            "mount");

    @BeforeEach
    void createFiles() throws IOException {
        Files.writeString(Files.createDirectory(directory.resolve("source")).resolve("tree"), "new");
        var files = Files.createDirectory(directory.resolve("files"));
        Files.writeString(files.resolve("mode"), "old\n");
        for (var name : REPLACED) {
            Files.setAttribute(Files.writeString(files.resolve(name), "old\n"), "unix:mode", 0640);
        }
    }

    @Test
    void backsUpEachReplacedFileOnceAndRevertsTheBackups() throws Exception {
        var first = apply(PLAY + TASKS);

        var backups = listBackups();
        assertThat(backups)
                .extracting(path -> path.getFileName()
                        .toString()
                        .replaceFirst("\\.\\d+\\.\\d{4}-\\d\\d-\\d\\d@\\d\\d:\\d\\d:\\d\\d~$", ""))
                .containsExactlyInAnyOrderElementsOf(REPLACED);
        for (var backup : backups) {
            assertThat(backup).hasContent("old");
            assertThat(Files.getAttribute(backup, "unix:mode")).isEqualTo(0100640);
        }
        assertThat(listRecapRows(apply(PLAY + TASKS)).getFirst()).contains(" changed=0 ");
        assertThat(listBackups()).isEqualTo(backups);
        revert(first.run(), Optional.empty());
        assertThat(listBackups()).isEmpty();
    }

    @Test
    void removesBackupsInRollback() throws Exception {
        var result = apply(PLAY + TASKS + "    - {command: 'false', changed_when: false}\n");

        assertThat(result.outcome()).isInstanceOf(RunOutcome.RolledBackOutcome.class);
        assertThat(listBackups()).isEmpty();
        assertThat(directory.resolve("files/copy")).hasContent("old");
    }

    @Test
    void keepsOneBackupForEachHostThatDelegatesAnEdit() throws Exception {
        apply("""
        - hosts: all
          gather_facts: false
          tasks:
            - lineinfile: {path: DIR/files/copy, line: "{{ inventory_hostname }}", backup: true}
              delegate_to: a
        """);

        assertThat(listBackups()).map(Files::readString).containsExactlyInAnyOrder("old\n", "old\na\n");
    }

    private List<Path> listBackups() throws IOException {
        try (var files = Files.list(directory.resolve("files"))) {
            return files.filter(path -> path.toString().endsWith("~")).sorted().toList();
        }
    }
}
