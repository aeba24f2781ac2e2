package dev.runbook.etcd.core.client;

import com.google.protobuf.ByteString;

/** Computes the bounds of etcd key ranges. The start of a range is inclusive and the end is exclusive. */
final class KeyRanges {
    /** The smallest etcd key, a single zero byte. As the end of a range, it means that there is no upper bound. */
    static final ByteString FIRST = ByteString.copyFrom(new byte[] {0});

    private KeyRanges() {}

    /** Returns the first key after all keys with the prefix, by incrementing the last byte that is below 0xff. */
    static ByteString getPrefixRangeEnd(ByteString prefix) {
        for (int last = prefix.size() - 1; last >= 0; last--) {
            byte raised = (byte) (prefix.byteAt(last) + 1);
            if (raised != 0) {
                return prefix.substring(0, last).concat(ByteString.copyFrom(new byte[] {raised}));
            }
        }
        return FIRST;
    }

    static ByteString computeNextKey(ByteString key) {
        return key.concat(FIRST);
    }
}
