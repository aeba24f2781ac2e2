package dev.runbook.etcd.core.history;

/** Where a log is kept. */
public sealed interface LogOrigin {
    enum Kind {
        /** The WAL directory that a member is configured with. */
        MEMBER,
        /** A WAL directory that a restore or an operator has set aside. */
        RETAINED,
        ARCHIVE
    }

    record OnHost(Kind kind, String host, String directory) implements LogOrigin {}

    record InStore(String url) implements LogOrigin {}
}
