package dev.runbook.etcd.core.copies;

/** How one copy of etcd's data relates to another copy. */
public enum DataRelation {
    SAME,
    /** The copy has the writes of the other copy, and later writes. */
    CONTINUES,
    /** The other copy continues this copy. */
    PRECEDES,
    /** The copies cannot be part of one history. */
    DIVERGED,
    /** The evidence decides nothing. Either copy may have writes that the other copy lacks. */
    UNKNOWN
}
