package dev.runbook.fleet;

import java.util.Locale;

/** The Debian release that provides the etcd package for a test host. */
public enum DebianSuite {
    BOOKWORM("3.4.23"),
    TRIXIE("3.5.16"),
    /** Debian testing, whose package versions can change. Only tests with the tag {@code thorough} may use it. */
    FORKY("3.5.30");

    private final String etcdVersion;

    DebianSuite(String etcdVersion) {
        this.etcdVersion = etcdVersion;
    }

    public String etcdVersion() {
        return etcdVersion;
    }

    String debianName() {
        return name().toLowerCase(Locale.ROOT);
    }
}
