package dev.runbook.etcd.history.select;

import dev.runbook.engine.formats.text.EnumNames;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The faults that only the service of {@code protect} can see. The service numbers an empty object for each change, because
 * objects are never replaced, and its credentials may not allow a deletion.
 *
 * @param names the names of the objects in the directory of the log
 */
public record ServiceFindings(List<String> names) {
    private static final String OPEN = "-open";
    private static final String CLOSED = "-closed";

    public enum Kind {
        /** A host refuses a new login. An open connection may still ship the log. */
        LOGIN,
        BACKUP,
        AUDIT,
        VERIFICATION;

        private String prefix() {
            return LogPiece.DIRECTORY + "finding-" + EnumNames.toKebabCase(this) + "-";
        }
    }

    /** Returns the objects of one kind, oldest first. If two services have used one number, the open finding counts. */
    private List<String> listChanges(Kind kind) {
        return names.stream()
                .filter(name -> name.matches(kind.prefix() + "\\d{1,18}(" + OPEN + "|" + CLOSED + ")"))
                .sorted(Comparator.comparingLong(ServiceFindings::parseNumber).thenComparing(Comparator.naturalOrder()))
                .toList();
    }

    private static long parseNumber(String name) {
        return Long.parseLong(name.replaceAll("\\D", ""));
    }

    public Set<Kind> listOpen() {
        return Stream.of(Kind.values()).filter(this::isOpen).collect(Collectors.toUnmodifiableSet());
    }

    public boolean isOpen(Kind kind) {
        var changes = listChanges(kind);
        return !changes.isEmpty() && changes.getLast().endsWith(OPEN);
    }

    /** Returns the name of the object that closes an open finding, or else opens it. */
    public String nameChange(Kind kind) {
        var changes = listChanges(kind);
        return kind.prefix()
                + (changes.isEmpty() ? 1 : parseNumber(changes.getLast()) + 1)
                + (isOpen(kind) ? CLOSED : OPEN);
    }

    /** Returns the objects that a later change has replaced. */
    public List<String> listSuperseded() {
        return Stream.of(Kind.values())
                .flatMap(kind -> listChanges(kind).reversed().stream().skip(1))
                .toList();
    }
}
