package dev.runbook.ansible;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.engine.controller.testing.LocalShellsTestBase;
import dev.runbook.engine.runtime.execute.RunOutcome;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests modules that change /etc. The host has an /etc of its own, in a mount namespace. */
@Tag("root")
class HostChangesTest extends LocalShellsTestBase {
    private static final String PLAY = "- hosts: a\n  gather_facts: false\n  tasks:\n";
    private static final String REMOVAL = "  - user: {name: leaver, state: absent, remove: true, force: true}\n";

    private Path etc;

    @BeforeEach
    void createHost() throws Exception {
        etc = Files.createDirectories(directory.resolve("etc/apt/sources.list.d"))
                .resolve("../..")
                .normalize();
        Files.writeString(
                etc.resolve("passwd"),
                "root:x:0:0::/root:/bin/sh\nleaver:x:7001:0::" + directory + "/leaver:/bin/sh\n");
        Files.writeString(etc.resolve("group"), "root:x:0:\n");
        Files.createSymbolicLink(
                Files.createDirectory(etc.resolve("alternatives")).resolve("awk"),
                Path.of("/usr/bin/awk").toRealPath());
        Files.setAttribute(Files.createDirectory(directory.resolve("leaver")), "unix:uid", 7001);
        Files.writeString(directory.resolve("leaver/notes"), "text");
        var apt = Files.writeString(
                Files.createDirectory(directory.resolve("bin")).resolve("apt-get"), "#!/bin/sh\nexit 100\n");
        Files.setAttribute(apt, "unix:mode", 0755);
        shellWrapper = "PATH=" + apt.getParent() + ":$PATH exec unshare --mount sh -c 'mount --bind " + etc
                + " /etc && exec \"$@\"' sh ";
    }

    @Test
    void removesHomeDirectoryWithUserAndRestoresItInRollback() throws Exception {
        var failed = apply(PLAY + REMOVAL + "  - {command: test -e DIR/leaver, changed_when: false}\n");

        assertThat(failed.outcome())
                .isInstanceOf(RunOutcome.RolledBackOutcome.class)
                .asString()
                .contains("test exited with status 1");
        assertThat(directory.resolve("leaver/notes")).hasContent("text");
        assertThat(etc.resolve("passwd")).content().contains("leaver");

        var result = apply(PLAY + REMOVAL + REMOVAL);

        assertThat(listRecapRows(result).getFirst()).contains("ok=2 changed=1");
        assertThat(directory.resolve("leaver")).doesNotExist();
        assertThat(etc.resolve("passwd")).content().doesNotContain("leaver");
    }

    @Test
    void refusesToRemoveSharedHomeDirectory() throws Exception {
        Files.writeString(
                etc.resolve("passwd"),
                "guest:x:7002:0::" + directory + "/leaver/guest:/bin/sh\n",
                StandardOpenOption.APPEND);

        plan(PLAY + REMOVAL);

        assertThat(problems).singleElement().asString().contains("does not belong only to leaver");
    }

    @Test
    void refusesPrivateSourceOnlyIfAnotherListMayHaveIt() throws Exception {
        Files.writeString(etc.resolve("apt/sources.list"), "deb [arch=all] http://me:old@a.invalid/b c d\n");
        var task =
                "  - {apt_repository: {repo: 'deb http://me:new@SERVER/b c d', filename: own, update_cache: false}, no_log: true}\n";

        assertThat(apply(PLAY + task.replace("SERVER", "b.invalid")).outcome())
                .isInstanceOf(RunOutcome.SuccessOutcome.class);
        plan(PLAY + task.replace("SERVER", "a.invalid"));

        assertThat(problems)
                .singleElement()
                .asString()
                .contains("ansible-construct")
                .doesNotContain("me:");
    }

    @Test
    void removesNewSourceInsteadOfIgnoringFailedUpdate() throws Exception {
        var result = apply(PLAY + "  - {apt_repository: {repo: 'deb http://a.invalid/ b c'}, ignore_errors: true}\n");

        assertThat(result.outcome()).isInstanceOf(RunOutcome.RolledBackOutcome.class);
        assertThat(etc.resolve("apt/sources.list.d")).isEmptyDirectory();
    }
}
