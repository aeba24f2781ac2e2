package dev.runbook.etcd.backup.store;

import java.util.regex.Pattern;

/**
 * Validates object names, which consist of letters, digits and {@code . _ -}, with {@code /} between directories. No
 * path segment may begin with a dot. This rule prevents path traversal through a name in a manifest, and reserves
 * hidden names for unfinished uploads.
 */
public final class ObjectNameValidator {
    private static final Pattern SEGMENT = Pattern.compile("[A-Za-z0-9_-][A-Za-z0-9._-]{0,199}");
    private static final Pattern FULL_NAME = Pattern.compile(SEGMENT + "(/" + SEGMENT + ")*");
    private static final Pattern PREFIX = Pattern.compile("(" + SEGMENT + "/)*(" + SEGMENT + ")?");

    private ObjectNameValidator() {}

    public static boolean isValidObjectName(String name) {
        return FULL_NAME.matcher(name).matches();
    }

    public static String validateObjectName(String name) throws BackupStoreException {
        return validateObjectName(name, FULL_NAME);
    }

    /** Validates a name prefix and returns it. The prefix may be empty or end with a slash. */
    public static String validateNamePrefix(String prefix) throws BackupStoreException {
        return validateObjectName(prefix, PREFIX);
    }

    private static String validateObjectName(String name, Pattern pattern) throws BackupStoreException {
        if (!pattern.matcher(name).matches()) {
            throw BackupStoreException.forInvalidArgument(
                    "\"" + name + "\" is not a valid object name in a store",
                    "use only letters, digits, dots, underscores and hyphens, and separate directories with slashes");
        }
        return name;
    }
}
