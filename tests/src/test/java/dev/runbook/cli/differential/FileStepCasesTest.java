package dev.runbook.cli.differential;

import static dev.runbook.cli.differential.Scenario.DISK;
import static dev.runbook.cli.differential.Scenario.MEMORY;
import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.cli.differential.Scenario.Step;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Cases of the file steps from bug reports, on a real local host. {@code DISK} is on the same mount as the run's
 * directory, and {@code MEMORY} is on another file system.
 */
@Tag("slow")
class FileStepCasesTest {
    @TempDir
    private Path directory;

    private RealHost host;

    @BeforeEach
    void createHost() throws IOException {
        host = new RealHost(directory, new Scenario(0, List.of(), List.of()));
    }

    @AfterEach
    void removeHost() throws IOException {
        host.close();
    }

    /** See https://github.com/ansible/ansible/issues/72929. */
    @Test
    void keepsAclAndExtendedAttributesOfReplacedFile() throws Exception {
        shell(DISK, "echo old >f; chmod 600 f; setfacl -m u:1234:rw f; setfattr -n user.note -v kept f");
        var before = shell(DISK, "getfacl -cn f; getfattr -d f");

        apply(write(DISK + "/f"));

        assertThat(shell(DISK, "cat f; getfacl -cn f; getfattr -d f")).isEqualTo("new" + before);
    }

    @Test
    void keepsCapabilitiesWhenModeChanges() throws Exception {
        shell(DISK, "cp /bin/true f; setcap cap_net_bind_service=ep f");
        var step = Step.of("file", "path", DISK + "/f").with("mode", "0750");

        assertRollsBackExactly(step);
        apply(step);

        assertThat(shell(DISK, "stat -c %a f; getcap f")).isEqualTo("750\nf cap_net_bind_service=ep\n");
    }

    @Test
    void restoresCapabilitiesOfRunningProgramAfterChangeOfOwner() throws Exception {
        shell(DISK, "cp /bin/sleep sleep; setcap cap_net_bind_service=ep sleep");
        var program = new ProcessBuilder(host.site().disk().resolve("sleep").toString(), "600").start();
        try {
            assertRollsBackExactly(Step.of("file", "path", DISK + "/sleep").with("owner", 1234));
        } finally {
            program.destroy();
        }
    }

    @Test
    void replacesFileWithLinkToItsNamesakeInTheParentDirectory() throws Exception {
        shell(MEMORY, "echo own >conf");
        var step = Step.of("file", "path", MEMORY + "/conf")
                .with("state", "link")
                .with("src", "../conf")
                .with("force", true);

        assertRollsBackExactly(step);
        apply(step);

        assertThat(shell(MEMORY, "readlink conf")).isEqualTo("../conf\n");
    }

    @Test
    void restoresLinkToItsNamesakeInTheParentDirectory() throws Exception {
        shell(MEMORY, "ln -s ../conf conf");

        assertRollsBackExactly(write(MEMORY + "/conf"));
    }

    @Test
    void createsDestinationThatEndsWithSlashAsDirectory() throws Exception {
        apply(Step.of("copy", "src", "one").with("dest", DISK + "/new/"));

        assertThat(shell(DISK, "cat new/one")).isEqualTo("one\n");
    }

    /** See https://github.com/ansible/ansible-modules-core/issues/1480 and findings/ansible-template-line-endings.sh. */
    @Test
    void convertsLineEndingsOfTemplateWithExpression() throws Exception {
        Files.writeString(host.site().directory().resolve("crlf"), "a\r\nb={{ 1 }}\r\n");

        apply(Step.of("template", "src", "crlf").with("dest", DISK + "/f"));

        assertThat(host.site().disk().resolve("f")).content().isEqualTo("a\nb=1\n");
    }

    @Test
    void createsDirectoryThatCommandHasRemoved() throws Exception {
        shell(DISK, "mkdir d");

        apply(command("rmdir d"), file(DISK + "/d", "directory").with("mode", "0750"));

        assertThat(shell(DISK, "stat -c '%F %a' d")).isEqualTo("directory 750\n");
    }

    @Test
    void keepsOwnerAndModeOfPathsThatCommandHasCreated() throws Exception {
        apply(
                command("install -m 600 -o 1234 -g 1234 /dev/null f; install -m 700 -o 1234 -g 1234 -d d"),
                write(DISK + "/f"),
                file(DISK + "/d", "directory"));

        assertThat(shell(DISK, "cat f; stat -c ' %a %u:%g' f d")).isEqualTo("new 600 1234:1234\n 700 1234:1234\n");
    }

    /** See https://github.com/ansible/ansible/issues/14706. */
    @Test
    void refusesToRemovePathWhoseLastNameIsEmpty() throws Exception {
        shell(DISK, "mkdir apps");

        assertRefused(file(DISK + "/apps/{{ '' }}", "absent"), "whether a variable at its end is empty");
    }

    @Test
    void refusesToRemoveMountPoint() throws Exception {
        assertRefused(file(MEMORY, "absent"), "a file system is mounted on " + MEMORY);
    }

    @Test
    void rollbackRemovesNewDirectory() throws Exception {
        assertRollsBackExactly(file(DISK + "/d", "directory"), write(DISK + "/d/new"));
    }

    /** See https://github.com/ansible/ansible/issues/65266. */
    @ParameterizedTest
    @ValueSource(strings = {DISK, MEMORY})
    void rollbackRestoresRecreatedDirectoryWithItsHardLinks(String root) throws Exception {
        shell(root, "mkdir d; echo old >d/old; ln d/old other");

        assertRollsBackExactly(file(root + "/d", "absent"), file(root + "/d", "directory"), write(root + "/d/new"));
    }

    /** See https://github.com/ansible/ansible/issues/39489. */
    @Test
    void rollbackRestoresRelativeLink() throws Exception {
        shell(DISK, "echo data >target; ln -s target link");

        assertRollsBackExactly(file(DISK + "/link", "absent"));
    }

    @ParameterizedTest
    @ValueSource(strings = {DISK, MEMORY})
    void retainsRemovedDirectoryOnlyInRunDirectory(String root) throws Exception {
        shell(root, "mkdir -p conf/old; echo data >conf/old/site.conf");

        apply(file(root + "/conf/old", "absent"));

        assertThat(shell(root, "find .")).isEqualTo(".\n./conf\n");
        assertThat(shell(DISK, "cat ../runbook/runs/*/path-1.1.files/original/site.conf"))
                .isEqualTo("data\n");
    }

    @Test
    void rollbackRetainsDataThatAnotherProgramWroteToNewPaths() throws Exception {
        assertRollsBackExactly(
                file(MEMORY + "/d", "directory"),
                file(MEMORY + "/log", "touch"),
                command("echo first >%s/d/data; echo second >>%1$s/log".formatted(MEMORY)));

        assertThat(shell(DISK, "cd ../runbook/runs/*; cat path-1.1.*.files/original/data path-2.1.*.files/original"))
                .isEqualTo("first\nsecond\n");
    }

    @Test
    void seesModeThatEarlierStepSetThroughAnotherHardLink() throws Exception {
        shell(DISK, "echo data >a; chmod 644 a; ln a b");

        apply(
                file(DISK + "/a", "file").with("mode", "0600"),
                file(DISK + "/b", "file").with("mode", "0644"));

        assertThat(shell(DISK, "stat -c %a a")).isEqualTo("644\n");
    }

    @Test
    void seesContentThatEarlierStepWroteThroughBindMount() throws Exception {
        shell(DISK, "mkdir a b; printf old >a/f; mount --bind a b");
        try {
            apply(write(DISK + "/a/f"), write(DISK + "/b/f").with("content", "old"));
        } finally {
            shell(DISK, "umount b");
        }

        assertThat(shell(DISK, "cat a/f")).isEqualTo("old");
    }

    @Test
    void resolvesParentNameAfterSymbolicLinkAsKernelDoes() throws Exception {
        shell(DISK, "mkdir -p a/b; ln -s a/b link; touch f a/f");

        apply(file(DISK + "/link/../f", "absent"));

        assertThat(shell(DISK, "find . -name f")).isEqualTo("./f\n");
    }

    @ParameterizedTest
    @ValueSource(strings = {"touch", "owner", "content"})
    void rollsBackChangeThatTheKernelRejected(String change) throws Exception {
        shell(DISK, "echo old >f");
        var step = switch (change) {
            case "touch" -> file(DISK + "/f", "touch");
            case "owner" -> file(DISK + "/f", "file").with("owner", 1234);
            default -> write(DISK + "/f");
        };
        try {
            assertRollsBackExactly(command("chattr +i f"), step);
        } finally {
            shell(DISK, "chattr -i f");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"touch", "directory", "link"})
    void createsNothingInAppendOnlyDirectory(String state) throws Exception {
        var step = file(DISK + "/d/new", state);
        shell(DISK, "mkdir d; chattr +a d");
        try {
            assertRollsBackExactly(state.equals("link") ? step.with("src", "target") : step);
        } finally {
            shell(DISK, "chattr -a d");
        }
    }

    @Test
    void doesNotReportRollbackOfPathWhoseFileSystemIsNoLongerMounted() throws Exception {
        var steps = List.of(
                write(MEMORY + "/new"),
                command("umount " + MEMORY),
                Step.of("command", "argv", List.of("false")).with("read_only", true));

        assertThat(host.apply(steps, _ -> {}))
                .matches(result -> !result.isRolledBack())
                .asString()
                .contains("a file system has been mounted or unmounted");

        // A new login has the mount again.
        assertThat(host.rollBack(steps)).matches(RealHost.Result::isRolledBack);
        assertThat(shell(MEMORY, "ls -A")).isEmpty();
    }

    @Test
    void refusesKernelSettingWithTrueReason() throws Exception {
        assertRefused(write("/proc/sys/kernel/ostype"), "which the kernel provides");
    }

    private void apply(Step... steps) throws Exception {
        assertThat(host.apply(List.of(steps), _ -> {})).matches(RealHost.Result::isSuccess);
    }

    private void assertRollsBackExactly(Step... steps) throws Exception {
        var before = host.site().readTree();
        var failing = new ArrayList<>(List.of(steps));
        failing.add(Step.of("command", "argv", List.of("false")).with("read_only", true));

        assertThat(host.apply(failing, _ -> {})).matches(RealHost.Result::isRolledBack);
        assertThat(host.site().readTree().listDifferencesFrom(before)).isEmpty();
    }

    private void assertRefused(Step step, String reason) throws Exception {
        assertThat(host.apply(List.of(step), _ -> {}))
                .isInstanceOf(RealHost.Result.Refused.class)
                .asString()
                .contains(reason);
    }

    /** Runs a script in a test directory, and returns its output. */
    private String shell(String root, String script) throws IOException {
        return Site.run("sh", "-ec", "cd \"$0\"; " + script, host.site().toLocalPaths(root));
    }

    private static Step file(String path, String state) {
        return Step.of("file", "path", path).with("state", state);
    }

    private static Step write(String path) {
        return Step.of("copy", "dest", path).with("content", "new");
    }

    /** Returns a command whose undo does nothing. */
    private static Step command(String script) {
        return Step.of("command", "argv", List.of("sh", "-ec", "cd " + DISK + "; " + script))
                .with("undo", List.of("true"));
    }
}
