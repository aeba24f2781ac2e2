package dev.runbook.api.model;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/** Evaluates octal modes and symbolic modes such as {@code u=rw,go-w} as Ansible does. */
public final class FileMode {

    private static final Pattern CLAUSE = Pattern.compile("(a|[ugo]*)([-+=][-+=rwxXstugo]*)");
    private static final Pattern OPERATION = Pattern.compile("[-+=][a-zX]*");

    private FileMode() {}

    public static boolean isOctal(String mode) {
        for (int index = 0; index < mode.length(); index++) {
            if (mode.charAt(index) < '0' || mode.charAt(index) > '7') {
                return false;
            }
        }
        return mode.length() == 3 || mode.length() == 4;
    }

    /** Returns the lowest twelve bits of a mode as four octal digits. */
    public static String format(int mode) {
        return Integer.toOctalString(010000 | (mode & 07777)).substring(1);
    }

    /** Returns an equivalent mode that does not depend on the umask, as a clause such as {@code +x} does. */
    public static String applyUmask(String mode, int umask) {
        var clauses = expand(mode, umask);
        return clauses.equals(expand(mode, 0)) ? mode : String.join(",", clauses);
    }

    /**
     * Splits a symbolic mode into clauses that have one class and one operator. An octal mode is its only clause.
     *
     * @throws IllegalArgumentException if the mode is invalid
     */
    public static List<String> expand(String mode, int umask) {
        if (isOctal(mode)) {
            return List.of(mode);
        }
        var clauses = new ArrayList<String>();
        for (var text : mode.split(",", -1)) {
            var clause = CLAUSE.matcher(text);
            if (!clause.matches()) {
                throw new IllegalArgumentException(
                        "the file mode must be three or four octal digits, or symbolic as in u=rw,g=r,o=, not " + mode);
            }
            var named = clause.group(1);
            var classes = named.isEmpty() || named.equals("a") ? "ugo" : named;
            OPERATION
                    .matcher(clause.group(2))
                    .results()
                    .forEach(operation -> classes.chars()
                            .forEach(name -> clauses.add((char) name
                                    + removePermissions(
                                            operation.group(), named.isEmpty() ? umask >> getShift(name) : 0))));
        }
        return List.copyOf(clauses);
    }

    /** Returns the octal mode that a path with the given octal mode gets. */
    public static String apply(String mode, String current, boolean isDirectory) {
        if (isOctal(mode)) {
            return mode;
        }
        int result = Integer.parseInt(current, 8);
        for (var clause : expand(mode, 0)) {
            int shift = getShift(clause.charAt(0));
            int affected = (7 << shift) | (01000 << (shift / 3));
            int bits = 0;
            for (int index = 2; index < clause.length(); index++) {
                bits |= affected & toBits(clause.charAt(index), result, isDirectory);
            }
            if (clause.charAt(1) == '=') {
                result &= ~affected;
            }
            result = clause.charAt(1) == '-' ? result & ~bits : result | bits;
        }
        return format(result);
    }

    private static int toBits(char permission, int mode, boolean isDirectory) {
        return switch (permission) {
            case 'r' -> 0444;
            case 'w' -> 0222;
            case 'x' -> 0111;
            case 'X' -> isDirectory || (mode & 0111) != 0 ? 0111 : 0;
            case 's' -> 06000;
            case 't' -> 01000;
            default -> ((mode >> getShift(permission)) & 7) * 0111;
        };
    }

    private static String removePermissions(String operation, int bits) {
        var remaining = operation;
        for (int bit = 0; bit < 3; bit++) {
            if ((bits & (1 << bit)) != 0) {
                remaining = remaining.replace("xwr".substring(bit, bit + 1), "");
            }
        }
        return remaining;
    }

    private static int getShift(int className) {
        return 3 * "ogu".indexOf(className);
    }
}
