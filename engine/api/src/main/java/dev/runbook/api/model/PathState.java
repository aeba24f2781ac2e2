package dev.runbook.api.model;

import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.Optional;

/** The predicted state of a path on a host during planning: absent, a directory, a file or a symbolic link. */
public sealed interface PathState {
    /** Returns the owner and mode, or empty if the path does not exist or is a symbolic link. */
    default Optional<PathAttributes> findAttributes() {
        return switch (this) {
            case AbsentPath _, SymbolicLink _ -> Optional.empty();
            case Directory directory -> Optional.of(directory.attributes());
            case TextFile file -> Optional.of(file.attributes());
            case HashedFile file -> Optional.of(file.attributes());
            case FileWithUnknownContent file -> Optional.of(file.attributes());
        };
    }

    /** Returns the SHA-256 of a file's content in hexadecimal, or empty if it is unknown or the path is not a file. */
    default Optional<String> findContentHash() {
        return switch (this) {
            case TextFile file ->
                Optional.of(HexFormat.of()
                        .formatHex(Sha256.newDigest().digest(file.text().getBytes(StandardCharsets.UTF_8))));
            case HashedFile file -> Optional.of(file.sha256());
            case AbsentPath _, Directory _, FileWithUnknownContent _, SymbolicLink _ -> Optional.empty();
        };
    }

    default PathState withAttributes(PathAttributes other) {
        return switch (this) {
            case AbsentPath _, SymbolicLink _ -> this;
            case Directory directory -> new Directory(other, directory.content());
            case TextFile file -> new TextFile(file.text(), other);
            case HashedFile file -> new HashedFile(file.sha256(), other);
            case FileWithUnknownContent _ -> new FileWithUnknownContent(other);
        };
    }

    @StoredName("path.absent")
    record AbsentPath() implements PathState {}

    /** A directory. Its {@code content} is known only when the planner predicts that an action will fill it. */
    @StoredName("path.directory")
    record Directory(
            PathAttributes attributes, @StoredName("member") Optional<DirectoryContent> content) implements PathState {
        public Directory(PathAttributes attributes) {
            this(attributes, Optional.empty());
        }
    }

    /** A plugin's description of the data in a directory. The description follows the directory when it is moved. */
    interface DirectoryContent {}

    /** A file whose content is known at planning time. */
    @StoredName("path.text-file")
    record TextFile(String text, PathAttributes attributes) implements PathState {}

    /** A private, large or binary file, for which only the SHA-256 hash of the content is known. */
    @StoredName("path.hashed-file")
    record HashedFile(String sha256, PathAttributes attributes) implements PathState {}

    /** A file that exists, but whose content the plan does not need. */
    @StoredName("path.unknown-file")
    record FileWithUnknownContent(PathAttributes attributes) implements PathState {}

    /** A symbolic link. The target is the text of the link, which may be a relative path. */
    @StoredName("path.link")
    record SymbolicLink(String target) implements PathState {}
}
