package dev.runbook.etcd.core.identity;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Collection;

/**
 * The ID of an etcd member, an unsigned 64-bit number.
 *
 * <p>Like etcd, this class compares IDs as unsigned numbers and prints them in hexadecimal without padding (etcd:
 * client/pkg/types/id.go).
 *
 * @param value the ID as a signed long, which is negative for IDs of 2^63 and above
 */
public record MemberId(long value) implements Comparable<MemberId> {
    /**
     * Computes the ID of a member of a new or restored cluster. etcd derives the ID only from the peer URLs and the
     * cluster token, not from the member name (etcd: server/etcdserver/api/membership/member.go).
     *
     * <p>The ID of a member that joins later through {@code member add} also depends on the current time.
     *
     * @throws IllegalArgumentException if there are no peer URLs
     */
    public static MemberId of(Collection<PeerUrl> peerUrls, String clusterToken) {
        if (peerUrls.isEmpty()) {
            throw new IllegalArgumentException("a member needs at least one peer URL");
        }
        StringBuilder hashed = new StringBuilder();
        peerUrls.stream().sorted().forEach(hashed::append);
        return new MemberId(computeId(hashed.append(clusterToken).toString().getBytes(UTF_8)));
    }

    /** Parses a hexadecimal member ID of at most 64 bits, or throws IllegalArgumentException. */
    public static MemberId parse(String hexadecimal) {
        if (!hexadecimal.matches("[0-9a-fA-F]{1,16}")) {
            throw new IllegalArgumentException(
                    "member ID must be 1 to 16 hexadecimal digits, but is '" + hexadecimal + "'");
        }
        return new MemberId(Long.parseUnsignedLong(hexadecimal, 16));
    }

    @Override
    public int compareTo(MemberId other) {
        return Long.compareUnsigned(value, other.value);
    }

    @Override
    public String toString() {
        return Long.toHexString(value);
    }

    /** Computes a member or cluster ID, which is the first eight bytes of a SHA-1 digest in big-endian order. */
    static long computeId(byte[] bytes) {
        try {
            return ByteBuffer.wrap(MessageDigest.getInstance("SHA-1").digest(bytes))
                    .getLong();
        } catch (NoSuchAlgorithmException impossible) {
            throw new IllegalStateException("the SHA-1 algorithm is not available", impossible);
        }
    }
}
