package dev.runbook.etcd.core.wal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.runbook.etcd.core.store.Crc32c;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Covers the orders of records that real members write only within short races. */
class CommittedEntryReaderTest {
    private final CommittedEntryReader reader = new CommittedEntryReader(7);
    private final List<String> committed = new ArrayList<>();
    private long crc;

    @Test
    void holdsBackEntryOfDeposedLeaderUntilTheFileHasItsReplacement() throws IOException {
        write(WalFrame.ENTRY, 0, 2, 1);
        write(WalFrame.ENTRY, 0, 2, 2);
        write(WalFrame.STATE, 2, 0, 1);
        reader.commitApplied(2, 3, this::record);
        assertThat(committed).containsExactly("1@2");

        write(WalFrame.ENTRY, 0, 3, 2);
        write(WalFrame.ENTRY, 0, 3, 3);
        reader.commitApplied(2, 3, this::record);
        assertThat(committed).containsExactly("1@2", "2@3");
    }

    @Test
    void dropsUncommittedEntriesThatSnapshotOfLeaderReplaces() throws IOException {
        write(WalFrame.ENTRY, 0, 2, 1);
        write(WalFrame.ENTRY, 0, 2, 2);
        write(WalFrame.SNAPSHOT, 2, 3);
        write(WalFrame.ENTRY, 0, 3, 3);
        write(WalFrame.STATE, 3, 0, 3);
        assertThat(committed).containsExactly("3@3");
    }

    @Test
    void refusesLogOfAnotherCluster() {
        assertThatThrownBy(() -> write(WalFrame.METADATA, 1, 8)).isInstanceOf(LogGapException.class);
    }

    private void write(int type, long... fields) throws IOException {
        var data = WalFrame.encodeVarintFields(fields);
        var frame = WalFrame.encodeFrame(type, data, crc);
        crc = Crc32c.extendChecksum(crc, data);
        assertThat(reader.read(MemorySegment.ofArray(frame), this::record).bytes())
                .isEqualTo(frame.length);
    }

    private void record(RaftEntry entry) {
        committed.add(entry.index() + "@" + entry.term());
    }
}
