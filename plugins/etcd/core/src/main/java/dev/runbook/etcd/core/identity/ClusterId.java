package dev.runbook.etcd.core.identity;

import java.nio.ByteBuffer;
import java.util.Collection;

/**
 * The ID of an etcd cluster, an unsigned 64-bit number. Like etcd, this class prints the ID in hexadecimal without
 * padding.
 *
 * @param value the ID as a signed long, which is negative for IDs of 2^63 and above
 */
public record ClusterId(long value) {
    public static final ClusterId UNKNOWN = new ClusterId(0);

    /** Parses a hexadecimal ID, as stored files and members report it. Returns {@link #UNKNOWN} for any other text. */
    public static ClusterId parse(String text) {
        return text.matches("\\p{XDigit}{1,16}") ? new ClusterId(Long.parseUnsignedLong(text, 16)) : UNKNOWN;
    }
    /**
     * Computes the ID of a new or restored cluster from its member IDs (etcd: genID in
     * server/etcdserver/api/membership/cluster.go). The cluster ID does not change when members later join or leave.
     *
     * @throws IllegalArgumentException if there are no members
     */
    public static ClusterId of(Collection<MemberId> members) {
        if (members.isEmpty()) {
            throw new IllegalArgumentException("a cluster needs at least one member");
        }
        ByteBuffer hashed = ByteBuffer.allocate(Math.multiplyExact(Long.BYTES, members.size()));
        members.stream().sorted().forEach(member -> hashed.putLong(member.value()));
        return new ClusterId(MemberId.computeId(hashed.array()));
    }

    @Override
    public String toString() {
        return Long.toHexString(value);
    }
}
