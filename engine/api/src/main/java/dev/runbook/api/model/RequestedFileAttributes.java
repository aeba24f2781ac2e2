package dev.runbook.api.model;

import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The mode, owner, group and SELinux label that a step specifies. As in Ansible, an existing path keeps the unspecified
 * values, and a new path gets them from the host.
 *
 * @param mode three or four octal digits, or a symbolic mode as in {@link FileMode}
 * @param ownerName a name that the host looks up when the action runs. {@code owner} is then only the expected ID, and
 *     is empty if the user does not exist yet.
 * @param groupName the same for the group
 */
public record RequestedFileAttributes(
        Optional<String> mode,
        Optional<Integer> owner,
        Optional<Integer> group,
        Optional<String> ownerName,
        Optional<String> groupName,
        Optional<SelinuxLabel> label) {
    public static final RequestedFileAttributes NONE =
            new RequestedFileAttributes(Optional.empty(), Optional.empty(), Optional.empty());

    /** Common modes whose decimal form is a valid but unusual octal mode. An inventory turns an unquoted 0644 into 420. */
    private static final Set<Integer> MISREAD_MODES =
            Set.of(0400, 0500, 0550, 0555, 0640, 0644, 0660, 0664, 0711, 0770, 0777, 01777, 02750, 02755, 02775, 04755);

    private static final Pattern OCTAL_PREFIX = Pattern.compile("^0o?(?=[0-7]{4}$)|^0o");
    private static final Pattern ID = Pattern.compile("-?[0-9]{1,10}");
    private static final Pattern NAME = Pattern.compile("(?![-+ 0-9]*\\z)[^:\\p{Cntrl}]+");

    public RequestedFileAttributes(Optional<String> mode, Optional<Integer> owner, Optional<Integer> group) {
        this(mode, owner, group, Optional.empty(), Optional.empty(), Optional.empty());
    }

    /**
     * Converts the parameters of a step, in which the owner and the group are names or IDs.
     *
     * @throws IllegalArgumentException if a value is invalid
     */
    public static RequestedFileAttributes parse(Optional<String> mode, Optional<String> owner, Optional<String> group) {
        mode.filter(text -> FileMode.isOctal(text) && !text.startsWith("0"))
                .map(Integer::valueOf)
                .filter(MISREAD_MODES::contains)
                .ifPresent(number -> {
                    throw new IllegalArgumentException(
                            "the mode %d is probably 0%1$o, which YAML has read as a number; write \"0%1$o\" in quotes, or \"0%1$d\" if you mean that mode"
                                    .formatted(number));
                });
        var uid = owner.flatMap(text -> parseId("owner", text));
        var gid = group.flatMap(text -> parseId("group", text));
        var attributes = new RequestedFileAttributes(
                mode.map(text -> OCTAL_PREFIX.matcher(text).replaceFirst("")),
                uid,
                gid,
                uid.isEmpty() ? owner : Optional.empty(),
                gid.isEmpty() ? group : Optional.empty(),
                Optional.empty());
        attributes.validate();
        return attributes;
    }

    private static Optional<Integer> parseId(String field, String text) {
        if (ID.matcher(text).matches() && Math.abs(Long.parseLong(text)) <= Integer.MAX_VALUE) {
            return Optional.of(Integer.parseInt(text));
        }
        if (!NAME.matcher(text).matches()) {
            throw new IllegalArgumentException(
                    "`" + field + "` must be one name, or an ID up to " + Integer.MAX_VALUE + ", not \"" + text + "\"");
        }
        return Optional.empty();
    }

    public RequestedFileAttributes withMode(Optional<String> other) {
        return new RequestedFileAttributes(other, owner, group, ownerName, groupName, label);
    }

    public RequestedFileAttributes withIds(Optional<Integer> uid, Optional<Integer> gid) {
        return new RequestedFileAttributes(mode, uid, gid, ownerName, groupName, label);
    }

    /** Replaces the label. A label without parts requests nothing. */
    public RequestedFileAttributes withLabel(SelinuxLabel other) {
        return other.isEmpty()
                ? withoutLabel()
                : new RequestedFileAttributes(mode, owner, group, ownerName, groupName, Optional.of(other));
    }

    public RequestedFileAttributes withoutLabel() {
        return new RequestedFileAttributes(mode, owner, group, ownerName, groupName, Optional.empty());
    }

    /** Returns the name of the owner if the step has one, and otherwise the ID. */
    public Optional<String> formatOwner() {
        return ownerName.or(() -> owner.map(String::valueOf));
    }

    /** Returns the name of the group if the step has one, and otherwise the ID. */
    public Optional<String> formatGroup() {
        return groupName.or(() -> group.map(String::valueOf));
    }

    /** Returns whether only the host can know the ID of the owner or group. */
    public boolean hasUnknownId() {
        return (ownerName.isPresent() && owner.isEmpty()) || (groupName.isPresent() && group.isEmpty());
    }

    public boolean hasOctalMode() {
        return mode.filter(FileMode::isOctal).isPresent();
    }

    /** Throws an IllegalArgumentException if the mode or an ID is invalid. */
    public void validate() {
        var _ = applyTo(PathAttributes.PRIVATE_FILE);
    }

    public boolean isEmpty() {
        return equals(NONE);
    }

    /** Returns whether the mode, the owner and the group are known, whatever they were before. */
    public boolean isComplete() {
        return hasOctalMode() && owner.isPresent() && group.isPresent();
    }

    /** Returns the attributes that a file gets. */
    public PathAttributes applyTo(PathAttributes current) {
        return applyTo(current, /* isDirectory= */ false);
    }

    public PathAttributes applyTo(PathAttributes current, boolean isDirectory) {
        return new PathAttributes(
                mode.map(text -> FileMode.apply(text, current.mode(), isDirectory))
                        .orElse(current.mode()),
                owner.orElse(current.uid()),
                group.orElse(current.gid()));
    }

    /** Returns a suffix for a description, such as {@code " (mode 0600, owner 0)"}, or an empty string. */
    public String describe() {
        return isEmpty()
                ? ""
                : Stream.of(
                                mode.map(it -> "mode " + it),
                                formatOwner().map(it -> "owner " + it),
                                formatGroup().map(it -> "group " + it),
                                label.map(SelinuxLabel::describe))
                        .flatMap(Optional::stream)
                        .collect(Collectors.joining(", ", " (", ")"));
    }

    /** Returns a request for exactly the given mode, owner and group. */
    public static RequestedFileAttributes of(PathAttributes attributes) {
        return new RequestedFileAttributes(
                Optional.of(attributes.mode()), Optional.of(attributes.uid()), Optional.of(attributes.gid()));
    }

    /** Returns whether a new file may be readable by everyone, because the mode does not rule that out. */
    public boolean mayBeWorldReadable() {
        return applyTo(new PathAttributes("0644", 0, 0)).isWorldReadable();
    }
}
