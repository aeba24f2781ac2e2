package dev.runbook.etcd.history.archive;

import dev.runbook.etcd.history.select.ArchivedLog;
import java.util.List;

/** Opens the parser to the comparison with the old code. */
public record ListingAccess(ArchiverStatus status, List<ArchivedLog> logs) {
    public static ListingAccess parse(String host, String directory, String text) {
        var listing = new ArchiveListing(host, directory, text);
        return new ListingAccess(listing.parseStatus(), listing.parseLogs());
    }
}
