package dev.runbook.survey;

import java.io.IOException;
import java.nio.file.Path;
import java.util.SortedMap;

/** Fetches the files of hosts from backups. */
@FunctionalInterface
public interface BackupArchives {
    /** Tar archives by host, of the backup that a fetched snapshot is of; none for any other file. */
    SortedMap<String, byte[]> beside(Path snapshot) throws IOException;
}
