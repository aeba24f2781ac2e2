package dev.runbook.api.model;

/** The owner and mode of a path. The mode is in octal, such as {@code 0600}, and the IDs are non-negative. */
public record PathAttributes(String mode, int uid, int gid) {
    public static final PathAttributes PRIVATE_FILE = new PathAttributes("0600", 0, 0);
    public static final PathAttributes PRIVATE_DIRECTORY = new PathAttributes("0700", 0, 0);

    public PathAttributes {
        if (!FileMode.isOctal(mode)) {
            throw new IllegalArgumentException("the file mode must be three or four octal digits, not " + mode);
        }
        if (uid < 0 || gid < 0) {
            throw new IllegalArgumentException(
                    "the user ID and group ID must not be negative, but are " + uid + ":" + gid);
        }
    }

    /** Returns whether the other attributes specify the same owner and mode, ignoring leading zeros in the mode. */
    public boolean isEquivalentTo(PathAttributes other) {
        return Integer.parseInt(mode, 8) == Integer.parseInt(other.mode, 8) && uid == other.uid && gid == other.gid;
    }

    /** Returns whether the file is world-readable, in which case its content is not treated as secret. */
    public boolean isWorldReadable() {
        return (Integer.parseInt(mode, 8) & 4) != 0;
    }

    @Override
    public String toString() {
        return mode + " " + uid + ":" + gid;
    }
}
