package dev.runbook.system;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.engine.controller.caller.RunListener;
import dev.runbook.engine.controller.caller.UsageException;
import dev.runbook.engine.controller.runs.RunResult;
import dev.runbook.engine.controller.testing.LocalShellsTestBase;
import dev.runbook.engine.runtime.execute.RunOutcome;
import dev.runbook.engine.runtime.journal.RunEvent;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Steps and their undo actions on a host where the account 65534 owns {@code home}, and root owns {@code vault}. */
@Tag("root")
@Tag("slow")
class PlantedLinksTest extends LocalShellsTestBase {
    private static final String AS_ACCOUNT = "setpriv --reuid=65534 --regid=65534 --clear-groups";
    private static final String FAIL = "command: {argv: ['false'], read_only: true}";

    /** The results of all undo actions, with their notes and errors. */
    private final List<String> undoResults = new CopyOnWriteArrayList<>();

    private String vault = "";

    @BeforeEach
    void createDirectories() throws Exception {
        shell("""
            chmod 711 .; mkdir -p home/d vault/sub; chmod 700 vault
            echo secret >vault/f; chmod 600 vault/f; echo own >home/d/f; chown -R 65534:65534 home
            mkdir source; echo new >source/f; tar -cf source.tar -C source f
            """);
        vault = listVault();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "lineinfile: {path: DIR/home/file-link, line: key, create: true, owner: '65534'}",
                "blockinfile: {path: DIR/home/link/f, block: key}",
                "copy: {dest: DIR/home/link/f, content: new}",
                "copy: {src: DIR/home/file-link, dest: DIR/home/copy, remote_src: true, mode: '0644'}",
                "copy: {src: DIR/source/, dest: DIR/home/link, remote_src: true}",
                "file: {path: DIR/home/file-link, mode: '0666'}",
                "file: {path: DIR/home/link, state: directory, owner: '65534', recurse: true}",
                "file: {path: DIR/home/link/new/deeper, state: directory}",
                "file: {path: DIR/home/dangling-link, state: directory}",
                "file: {path: DIR/home/link/f, state: absent}",
                "file: {path: DIR/home/link/new, state: touch}",
                "file: {path: DIR/home/copy, src: DIR/home/file-link, state: hard}",
                "file: {path: DIR/home/link, src: DIR/source.tar, state: hard}",
                "file: {path: DIR/home/file-link, modification_time: now}",
                "file: {path: DIR/root-link/f, mode: '0666'}",
                "unarchive: {src: DIR/source.tar, dest: DIR/home/link, remote_src: true}"
            })
    void refusesLinkOfAccountToPathOfRoot(String step) throws Exception {
        shell(AS_ACCOUNT + " sh -c 'ln -s ../vault home/link; ln -s ../vault/f home/file-link; ln -s ../vault/new"
                + " home/dangling-link'; ln -s home/link root-link");

        var result = run(step);

        assertThat(getFailure(result).summary()).contains("is not followed, because it belongs to user ID 65534");
        assertThat(listVault()).isEqualTo(vault);
        assertThat(directory.resolve("home/copy")).doesNotExist();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "file: {path: DIR/home/d, state: directory, owner: root, recurse: true}",
                "copy: {src: DIR/home/other/, dest: DIR/home/d, remote_src: true}"
            })
    void doesNotGivePlantedLinkToRoot(String step) throws Exception {
        var place = step.startsWith("copy") ? "home/other" : "home/d";
        shell(AS_ACCOUNT + " sh -c 'mkdir home/other; cd " + place + "; ln -s ../../vault/f planted; ln -s f inner'");

        var result = run(
                step,
                asRoot("test $(stat -c %u home/d/inner) = 0"),
                "lineinfile: {path: DIR/home/d/planted, line: key, mode: '0644'}");

        assertThat(getFailure(result).summary()).contains("planted is not followed");
        assertThat(listVault()).isEqualTo(vault);
    }

    @Test
    void followsLinksOfRootAndOfTheOwnerOfTheTargetAndNamesThemInThePlan() throws Exception {
        shell(AS_ACCOUNT + " ln -s d home/link; ln -s home/link root-link");

        try (var plan = prepare(toSteps("lineinfile: {path: DIR/root-link/f, line: added}"))) {
            assertThat(plan.toString())
                    .contains("follows the symbolic link " + directory + "/root-link to home/link")
                    .contains("follows the symbolic link " + directory + "/home/link to d");
            engine.apply(plan, listener);
        }

        assertThat(directory.resolve("home/d/f")).hasContent("own\nadded");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "copy: {dest: DIR/home/d/f, content: new}",
                "file: {path: DIR/home/d/f, state: absent}",
                "file: {path: DIR/home/d/sub, state: directory}",
                "file: {path: DIR/home/d, state: directory, owner: '1234', recurse: true}",
                "unarchive: {src: DIR/source.tar, dest: DIR/home/d, remote_src: true}"
            })
    void stopsRollbackAtDirectoryThatHasBecomeLink(String step) throws Exception {
        var result = run(step, asAccount("mv home/d home/old; ln -s ../vault home/d"), FAIL);

        assertThat(result.outcome()).isNotInstanceOf(RunOutcome.RolledBackOutcome.class);
        assertThat(undoResults).anyMatch(text -> text.contains("is no longer the directory that this run changed"));
        assertThat(listVault()).isEqualTo(vault);
    }

    @Test
    void stopsRollbackAtDirectoryOfRootThatHasBeenRenamedIntoPlace() throws Exception {
        shell("mkdir -m 700 home/private; echo secret >home/private/f");

        var result =
                run("copy: {dest: DIR/home/d/f, content: new}", asAccount("cd home; mv d old; mv private d"), FAIL);

        assertThat(result.outcome()).isNotInstanceOf(RunOutcome.RolledBackOutcome.class);
        assertThat(directory.resolve("home/d/f")).hasContent("secret");
    }

    @Test
    void keepsOwnerOfFileThatHasBeenRenamedIntoPlace() throws Exception {
        shell("echo key >home/d/private; chmod 600 home/d/private; touch -r home/d/private home/d/f");

        run("file: {path: DIR/home/d/f, owner: root, mode: '0600'}", asAccount("mv home/d/private home/d/f"), FAIL);

        assertThat(shell("stat -c '%u %a' home/d/f")).isEqualTo("0 600\n");
        assertThat(undoResults).anyMatch(text -> text.contains("home/d/f was replaced after this run"));
    }

    @Test
    void doesNotRestoreSetuidBitOfProgramThatItsTemporaryOwnerHasChanged() throws Exception {
        shell("echo old >program; chmod 4755 program; touch -r program time");

        run("file: {path: DIR/program, owner: '65534'}", asAccount("echo new >program; touch -r time program"), FAIL);

        assertThat(shell("stat -c '%u %a' program")).isEqualTo("0 755\n");
        assertThat(undoResults).anyMatch(text -> text.contains("setuid"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"touch", "mkdir", "mkdir path; setfacl -m u:1234:rx,d:u:1234:rx"})
    void removesAccessThatTheTemporaryOwnerHasGrantedItself(String creation) throws Exception {
        var before = shell(creation + " path; chmod 770 path; getfacl -n path");

        run("file: {path: DIR/path, owner: '65534'}", asAccount("chmod o+w path; setfacl -m u:65534:rwx path"), FAIL);

        assertThat(shell("getfacl -n path")).isEqualTo(before);
    }

    @Test
    void restoresSetuidBitOnCopyThatItsTemporaryOwnerCannotHaveOpen() throws Exception {
        var inode = shell("echo old >program; chmod 4755 program; stat -c %i program");

        run("file: {path: DIR/program, owner: '65534'}", "file: {path: DIR/program, owner: '1234'}", FAIL);

        assertThat(shell("stat -c '%u %a' program; cat program")).isEqualTo("0 4755\nold\n");
        assertThat(shell("stat -c %i program")).isNotEqualTo(inode);
    }

    @Test
    void removesSetuidBitFromCopyThatUndoOfLaterStepHasMade() throws Exception {
        shell("mkdir app; echo old >app/program; chmod 644 app/program; chown 65534 app");

        run(
                "file: {path: DIR/app/program, mode: '4755'}",
                "file: {path: DIR/app/program, owner: '1234', mode: '0640'}",
                FAIL);

        assertThat(shell("stat -c '%u %a' app/program")).isEqualTo("0 644\n");
    }

    @Test
    void startsSymbolicModeOfTouchedFileFromDefaultAcl() throws Exception {
        shell("mkdir -m 770 team; setfacl -m d:g:77:rwx team");

        run("file: {path: DIR/team/new, state: touch, mode: g=u}");

        assertThat(shell("stat -c %a team/new; ls -A team")).isEqualTo("660\nnew\n");
    }

    @Test
    void keepsAclThatGivesPreviousOwnerNothing() throws Exception {
        shell("setfacl -m u:1234:r home/d/f");

        run("copy: {dest: DIR/home/d/f, content: new, owner: root}");

        assertThat(shell("getfacl -cn home/d/f")).contains("user:1234:r--");
    }

    @ParameterizedTest
    @ValueSource(strings = {"u", "g"})
    void dropsAclThatGivesPreviousOwnerAccess(String kind) throws Exception {
        shell(AS_ACCOUNT + " setfacl -m " + kind + ":65534:r home/d/f");

        run("copy: {dest: DIR/home/d/f, content: new, owner: root, group: root, mode: '0640'}");

        assertThat(shell("getfacl -cn home/d/f")).isEqualTo("user::rw-\ngroup::r--\nother::---\n\n");
    }

    @Test
    void doesNotEnterAnotherMountNamespace() throws Exception {
        var other = new ProcessBuilder(
                        "unshare",
                        "-m",
                        "sh",
                        "-ec",
                        "mount -t tmpfs x home; mkdir home/d; mount --bind vault home/d; echo; exec cat")
                .directory(directory.toFile())
                .start();
        try {
            assertThat(other.getInputStream().read()).isEqualTo('\n');

            var result = run(
                    asAccount("mv home/d home/old; ln -s /proc/" + other.pid() + "/rootDIR/home/d home/d"),
                    "file: {path: DIR/home/d/f, owner: '1234'}");

            assertThat(getFailure(result).summary()).contains("the symbolic link");
            assertThat(listVault()).isEqualTo(vault);
        } finally {
            other.destroy();
        }
    }

    @Test
    void keepsModeThatAdministratorHasSetSince() throws Exception {
        run("file: {path: DIR/source/f, mode: '0664', group: '1234'}", asRoot("chmod 600 source/f"), FAIL);

        assertThat(shell("stat -c '%g %a' source/f")).isEqualTo("0 600\n");
        assertThat(undoResults).anyMatch(text -> text.contains("source/f was given mode 600"));
    }

    @Test
    void namesEveryEditedFileOfOneStep() throws Exception {
        shell("echo new >source/g");

        run(
                "copy: {src: DIR/source/, dest: DIR/home/d, remote_src: true}",
                asRoot("echo edit >>home/d/f; echo edit >>home/d/g"),
                FAIL);

        assertThat(String.join("\n", undoResults)).contains("home/d/f was changed", "home/d/g was changed");
    }

    /** The record has no device number, which can change at a reboot. A second loop device has the same effect. */
    @Test
    void recognizesDirectoryAfterItsDeviceNumberHasChanged() throws Exception {
        shell("""
            truncate -s 8M disk.img; mkfs.ext4 -q -I 256 disk.img; mkdir disk
            losetup -f --show disk.img >loop; mount $(cat loop) disk
            mkdir disk/home; echo old >disk/home/f; chown -R 65534 disk
            """);
        try {
            var device = shell("stat -c %d disk");

            var result = run(
                    "copy: {dest: DIR/disk/home/f, content: new}",
                    asRoot("sync -f disk; umount disk; cp disk.img copy.img; mount -o loop copy.img disk"),
                    FAIL);

            assertThat(shell("stat -c %d disk")).isNotEqualTo(device);
            assertThat(result.outcome()).isInstanceOf(RunOutcome.RolledBackOutcome.class);
            assertThat(directory.resolve("disk/home/f")).hasContent("old");
        } finally {
            shell("umount disk; losetup -d $(cat loop)");
        }
    }

    @Test
    void refusesToChangeOwnerOfPlantedLink() throws Exception {
        shell(AS_ACCOUNT + " ln -s ../vault home/link");

        var result = run("file: {path: DIR/home/link, owner: root, follow: false}");

        assertThat(getFailure(result).summary()).contains("may have planted it");
        assertThat(shell("stat -c %u home/link")).isEqualTo("65534\n");
    }

    @Test
    void restoresTimesHardLinksAndOwnersOfLinks() throws Exception {
        shell("ln -s none home/link");
        var listing = "stat -c '%n %i %h %u %y' home/link home/d/f source/f";
        var before = shell(listing);

        var result = run(
                "file: {path: DIR/home/link, owner: '65534', follow: false}",
                "file: {path: DIR/home/d/f, src: DIR/source/f, state: hard, force: true, modification_time: '2001-02-03 04:05:06'}",
                asRoot("stat -c %u home/link >seen; date -r home/d/f +%FT%T >>seen"),
                FAIL);

        assertThat(getFailure(result).summary()).contains("false");
        assertThat(directory.resolve("seen")).hasContent("65534\n2001-02-03T04:05:06");
        assertThat(shell(listing)).isEqualTo(before);
    }

    private static String asAccount(String script) {
        return "command: {argv: [%s, sh, -ec, 'cd DIR; %s'], read_only: true}"
                .formatted(AS_ACCOUNT.replace(" ", ", "), script);
    }

    private static String asRoot(String script) {
        return "command: {argv: [sh, -ec, 'cd DIR; %s'], read_only: true}".formatted(script);
    }

    private static String toSteps(String... steps) {
        return "steps:\n  - {hosts: a, " + String.join("}\n  - {hosts: a, ", steps) + "}\n";
    }

    private RunResult run(String... steps) throws UsageException, IOException {
        try (var plan = prepare(toSteps(steps))) {
            return engine.apply(plan, new RunListener() {
                @Override
                public void accept(RunEvent event) {
                    if (event instanceof RunEvent.UndoEnded ended) {
                        undoResults.add(ended.result().toString());
                    }
                }
            });
        }
    }

    private String listVault() throws Exception {
        return shell("find vault -printf '%p %y %m %U %G %s %T@\\n' | sort");
    }

    private String shell(String script) throws Exception {
        var process = new ProcessBuilder("sh", "-ec", script)
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .start();
        var text = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor()).as(text).isZero();
        return text;
    }
}
