package dev.runbook.engine.transport;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.api.action.FileAction;
import dev.runbook.api.action.HostQuery;
import dev.runbook.api.action.PathAction;
import dev.runbook.api.action.PathAction.ExpectedPath;
import dev.runbook.api.action.TransferAction;
import dev.runbook.api.model.HostQueryResult;
import dev.runbook.api.model.SecretText;
import java.nio.file.Files;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/**
 * Contract tests for file actions. Each action must be idempotent and reversible, and must be rejected when its
 * preconditions are not met.
 */
public abstract class FileActionContract extends NodeContract {
    @Test
    void createsAndRemovesDirectory() throws Exception {
        var path = directory() + "/new";
        assertIdempotentAndReversible(new FileAction.CreateDirectory(path, fileAttributes("0750")));
        assertDone(new FileAction.CreateDirectory(path, fileAttributes("0750")));
        assertThat(query(new HostQuery.FileStatQuery(path)))
                .isInstanceOfSatisfying(HostQueryResult.PathInfo.class, info -> {
                    assertThat(info.kind()).isEqualTo(HostQueryResult.FileType.DIRECTORY);
                    assertThat(info.attributes().mode()).isEqualTo("0750");
                });
    }

    @Test
    void changesModeOfDirectoryButNotOfItsContents() throws Exception {
        var path = directory() + "/shared";
        assertDone(new FileAction.CreateDirectory(path, fileAttributes("2775")));
        assertDone(new FileAction.CreateDirectory(path + "/inner", fileAttributes("2755")));

        assertDone(new PathAction(path, new PathAction.Attributes(ExpectedPath.FILE_OR_DIRECTORY)).withMode("0750"));

        assertThat(((HostQueryResult.PathInfo) query(new HostQuery.FileStatQuery(path))).attributes())
                .isEqualTo(fileAttributes("0750"));
        assertThat(((HostQueryResult.PathInfo) query(new HostQuery.FileStatQuery(path + "/inner"))).attributes())
                .isEqualTo(fileAttributes("2755"));
        assertRefused(
                new PathAction(path + "/none", new PathAction.Attributes(ExpectedPath.FILE_OR_DIRECTORY))
                        .withMode("0750"),
                "does not exist");
    }

    @Test
    void doesNotRemoveNonEmptyDirectory() throws Exception {
        var path = directory() + "/new";
        assertDone(new FileAction.CreateDirectory(path, fileAttributes("0700")));
        createFile(path + "/file", "x");
        assertAlreadyDone(new FileAction.RemoveEmptyDirectory(path));
        assertThat(read(path + "/file")).isEqualTo("x");
    }

    @Test
    void refusesToCreateDirectoryWhenFileExistsOrParentIsMissing() throws Exception {
        createFile(directory() + "/file", "x");
        assertRefused(
                new FileAction.CreateDirectory(directory() + "/file", fileAttributes("0700")),
                "/file",
                "not a directory");
        assertRefused(
                new FileAction.CreateDirectory(directory() + "/no/such", fileAttributes("0700")),
                "/no",
                "does not exist");
        assertRefused(new FileAction.RemoveEmptyDirectory(directory() + "/file"), "not a directory");
        assertThat(read(directory() + "/file")).isEqualTo("x");
    }

    @Test
    void movesPathAndUndoesMove() throws Exception {
        createFile(directory() + "/from", "content");
        var move = new FileAction.MovePath(directory() + "/from", directory() + "/to");
        assertIdempotentAndReversible(move);
        assertDone(move);
        assertThat(read(directory() + "/to")).isEqualTo("content");
        assertThat(exists(directory() + "/from")).isFalse();
    }

    @Test
    void rejectsMoveWhenSourceAndTargetBothExistOrAreBothMissing() throws Exception {
        var move = new FileAction.MovePath(directory() + "/from", directory() + "/to");
        assertRefused(move, "neither");
        createFile(directory() + "/from", "one");
        createFile(directory() + "/to", "two");
        assertRefused(move, "both");
        assertThat(read(directory() + "/from") + read(directory() + "/to")).isEqualTo("onetwo");
    }

    @Test
    void handlesSpecialCharactersInFileNames() throws Exception {
        var odd = directory() + "/" + NAME_WITH_SPECIAL_CHARACTERS;
        assertDone(new FileAction.CreateDirectory(odd, fileAttributes("0700")));
        var create = createFileAction(odd + "/-n", "it's\n$HOME `id`\n\n");
        assertDone(create);
        assertDone(compensationFor(create));
        assertDone(create, new FileAction.MovePath(odd, odd + "2"));
        assertThat(read(odd + "2/-n")).isEqualTo("it's\n$HOME `id`\n\n");
        assertThat(query(new HostQuery.DirectoryListingQuery(directory())))
                .isEqualTo(new HostQueryResult.NameList(List.of(NAME_WITH_SPECIAL_CHARACTERS + "2")));
    }

    @Test
    void createsFileWithoutOverwritingExistingFile() throws Exception {
        var create = createFileAction(directory() + "/file", "text\n");
        assertDone(create);
        assertAlreadyDone(createFileAction(directory() + "/file", "text\n"));
        assertDone(compensationFor(create));
        assertThat(exists(directory() + "/file")).isFalse();
        createFile(directory() + "/file", "of another program");
        assertRefused(create, "different content");
        assertThat(read(directory() + "/file")).isEqualTo("of another program");
    }

    @Test
    void replacesFileAndUndoesReplacement() throws Exception {
        createFile(directory() + "/file", "old\n");
        var replace = replaceFileAction("old\n", "new\n");
        assertDone(replace);
        assertDone(replace);
        assertThat(read(directory() + "/file")).isEqualTo("new\n");
        assertThat(read(directory() + "/kept.before")).isEqualTo("old\n");
        assertDone(compensationFor(replace));
        assertAlreadyDone(compensationFor(replace));
        assertThat(read(directory() + "/file")).isEqualTo("old\n");
        assertThat(exists(directory() + "/kept.before")).isFalse();
    }

    @Test
    void replacesTextOnHostAndRollsBack() throws Exception {
        var file = directory() + "/file";
        createFile(file, "a: [o]*\nkey: [o]*\n\n");
        assertThat(execute(PathAction.edit(file, new HostSideReplacement("renew", "other", "new")))
                        .getLast()
                        .toString())
                .contains("has changed since the plan was created");
        var replace = PathAction.edit(file, new HostSideReplacement("renew", "[o]*", "$n\\n"))
                .retainingOriginalAt(directory() + "/kept");
        assertDone(replace);
        assertThat(read(file)).isEqualTo("a: $n\\n\nkey: [o]*\n\n");
        assertThat(read(directory() + "/kept.before")).isEqualTo("a: [o]*\nkey: [o]*\n\n");
        assertDone(compensationFor(replace));
        assertThat(read(file)).isEqualTo("a: [o]*\nkey: [o]*\n\n");
    }

    @Test
    void installsFileOverExistingFileAndRollsBack() throws Exception {
        createFile(directory() + "/file", "old\n");
        createFile(directory() + "/staged", "new\n");
        var place = PathAction.install(directory() + "/staged", directory() + "/file");
        assertDone(place);
        assertDone(place);
        assertThat(read(directory() + "/file")).isEqualTo("new\n");
        assertThat(read(directory() + "/staged.before")).isEqualTo("old\n");
        assertDone(compensationFor(place));
        assertAlreadyDone(compensationFor(place));
        assertThat(read(directory() + "/file")).isEqualTo("old\n");
        assertThat(read(directory() + "/staged")).isEqualTo("new\n");
    }

    @Test
    void installsFileAtNewPathAndRollsBack() throws Exception {
        var place = PathAction.install(directory() + "/staged", directory() + "/file");
        assertRefused(place, "does not exist");
        createFile(directory() + "/staged", "new\n");
        assertDone(place);
        assertThat(exists(directory() + "/staged.before")).isFalse();
        assertDone(compensationFor(place));
        assertAlreadyDone(compensationFor(place));
        assertThat(exists(directory() + "/file")).isFalse();
        assertThat(read(directory() + "/staged")).isEqualTo("new\n");
    }

    /** If the controller crashed before it staged the new file, the rollback must leave the original file in place. */
    @Test
    void rollbackKeepsOriginalFileIfReplacementWasNeverInstalled() throws Exception {
        createFile(directory() + "/file", "old\n");
        var place = PathAction.install(directory() + "/staged", directory() + "/file");
        assertAlreadyDone(compensationFor(place));
        assertThat(read(directory() + "/file")).isEqualTo("old\n");
    }

    /** File modes, contents and link targets are verified only on real hosts. */
    @Test
    void unpacksArchiveAndInstallsFiles() throws Exception {
        var etc = directory() + "/etc";
        var archive = directory() + "/files.tar";
        assertRefused(new FileAction.ExtractDirectory(archive, etc), "does not exist");
        var tar = TarArchives.of(List.of(
                TarArchives.directory(etc, 0750),
                TarArchives.file(etc + "/it's", 0640, "new\n"),
                TarArchives.link(etc + "/l", "it's")));
        var source = Files.write(Files.createTempFile("files", ".tar"), tar);
        try {
            assertDone(new TransferAction.SendFile(
                    source, archive, tar.length, Hashes.sha256(tar), fileAttributes("0600")));
        } finally {
            Files.delete(source);
        }
        assertIdempotentAndReversible(new FileAction.ExtractDirectory(archive, etc));
        assertDone(new FileAction.ExtractDirectory(archive, etc));
        createFile(etc + "/it's", "old\n");
        var unpack = new FileAction.ExtractFiles(archive, List.of(etc + "/it's", etc + "/l"), directory() + "/staged");
        assertDone(unpack);
        assertAlreadyDone(unpack);
        var file = PathAction.install(directory() + "/staged/it's", etc + "/it's");
        var link = PathAction.install(directory() + "/staged/l", etc + "/l");
        assertDone(file);
        assertDone(link);
        assertDone(link);
        assertThat(read(directory() + "/staged/it's.before")).isEqualTo("old\n");
        assertUnpacked(etc);
        assertDone(compensationFor(link));
        assertAlreadyDone(compensationFor(link));
        assertDone(compensationFor(file));
        assertThat(exists(etc + "/l")).isFalse();
        assertThat(read(etc + "/it's")).isEqualTo("old\n");
    }

    /** Verifies the contents of the unpacked directory, as far as the node type allows. */
    protected void assertUnpacked(String directory) throws Exception {
        assertThat(exists(directory + "/l")).isTrue();
    }

    @Test
    void rejectsReplacingFileThatChangedSincePlanning() throws Exception {
        createFile(directory() + "/file", "edited by hand\n");
        assertRefused(replaceFileAction("old\n", "new\n"), "/file", "SHA-256");
        assertThat(read(directory() + "/file")).isEqualTo("edited by hand\n");
        assertThat(exists(directory() + "/kept.before")).isFalse();
    }

    protected PathAction replaceFileAction(String before, String after) {
        return PathAction.write(directory() + "/file", SecretText.of(after))
                .expecting(Hashes.sha256(before))
                .retainingOriginalAt(directory() + "/kept");
    }

    @Test
    void replacesSymbolicLinkAndRollsBack() throws Exception {
        var link = directory() + "/current";
        assertDone(PathAction.link(link, "old"));
        assertAlreadyDone(PathAction.link(link, "old"));
        var change = PathAction.link(link, "-new target");
        assertDone(change);
        assertThat(query(new HostQuery.LinkTargetQuery(link))).isEqualTo(new HostQueryResult.TextResult("-new target"));
        assertDone(compensationFor(change));
        assertThat(query(new HostQuery.LinkTargetQuery(link))).isEqualTo(new HostQueryResult.TextResult("old"));
    }

    @Test
    void rollbackOfTouchRemovesFileOnlyIfFileDidNotExistBefore() throws Exception {
        var path = directory() + "/file";
        var touch = new PathAction(path, new PathAction.Touch(Optional.empty()));
        assertDone(touch);
        assertThat(read(path)).isEmpty();
        assertDone(compensationFor(touch));
        assertThat(exists(path)).isFalse();

        createFile(path, "content");
        assertDone(touch);
        assertDone(compensationFor(touch));
        assertThat(read(path)).isEqualTo("content");
    }

    /** A repeated write must not be reported as "already done", because a rollback would then skip its undo. */
    @Test
    void keepsOriginalFileWhenWriteIsRepeated() throws Exception {
        var path = directory() + "/" + NAME_WITH_SPECIAL_CHARACTERS;
        createFile(path, "old");
        var write = PathAction.write(path, SecretText.of("new")).withMode("0640");
        assertAlreadyDone(compensationFor(write));
        assertDone(write);
        assertDone(write);
        assertThat(read(path)).isEqualTo("new");
        assertAlreadyDone(PathAction.write(path, SecretText.of("new")).withMode("0640"));
        assertDone(compensationFor(write));
        assertAlreadyDone(compensationFor(write));
        assertThat(read(path)).isEqualTo("old");
        assertThat(query(new HostQuery.DirectoryListingQuery(directory())))
                .isEqualTo(new HostQueryResult.NameList(List.of(NAME_WITH_SPECIAL_CHARACTERS)));
    }

    @Test
    void restoresRemovedTreeAfterAnotherProgramHasTakenItsPlace() throws Exception {
        var path = directory() + "/tree";
        var remove = PathAction.remove(path);
        assertAlreadyDone(remove);
        assertDone(new FileAction.CreateDirectory(path, fileAttributes("0700")));
        createFile(path + "/file", "old");
        assertDone(remove);
        assertThat(exists(path)).isFalse();
        createFile(path, "of another program");
        assertDone(compensationFor(remove));
        assertThat(read(path + "/file")).isEqualTo("old");
    }

    @Test
    void rollbackRemovesNewDirectoriesThatAreNoLongerEmpty() throws Exception {
        var create = PathAction.directory(directory() + "/a/b").withMode("0750");
        assertDone(create);
        createFile(directory() + "/a/b/log", "of another program");
        assertDone(compensationFor(create));
        assertThat(exists(directory() + "/a")).isFalse();
    }
}
