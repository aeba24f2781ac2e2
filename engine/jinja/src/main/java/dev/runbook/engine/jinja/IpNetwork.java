package dev.runbook.engine.jinja;

import static dev.runbook.engine.jinja.JinjaException.invalid;
import static dev.runbook.engine.jinja.JinjaException.unsupported;
import static dev.runbook.engine.jinja.Values.NONE;
import static dev.runbook.engine.jinja.Values.toText;

import com.google.common.net.InetAddresses;
import java.math.BigInteger;
import java.util.Optional;

/**
 * An IP address together with its network.
 *
 * @param bits the length of the address, which is 32 or 128
 * @param hasPrefix whether the text had a prefix length or a netmask
 */
record IpNetwork(BigInteger address, int bits, int prefix, boolean hasPrefix) {
    /** Returns empty if the value is not an address. Refuses the forms on which the versions of Python's netaddr disagree. */
    static Optional<IpNetwork> parse(Object value) {
        if (value == NONE || value instanceof Boolean) {
            return Optional.empty();
        }
        var parts = toText(value).split("/", 2);
        if (!parts[0].matches("[\\p{XDigit}:.]+") || !InetAddresses.isInetAddress(parts[0])) {
            if (parts[0].matches("\\s*\\d+(\\.\\d+){0,2}\\s*|[\\d.]*\\b0\\d[\\d.]*")) {
                throw unsupported("an IP address that is a number, is incomplete or has leading zeros");
            }
            return Optional.empty();
        }
        var bytes = InetAddresses.forString(parts[0]).getAddress();
        var address = new BigInteger(1, bytes);
        if (parts[0].contains(":") && (bytes.length == 4 || (address.bitLength() > 16 && address.bitLength() <= 32))) {
            throw unsupported("an IPv4 address inside an IPv6 address");
        }
        int bits = bytes.length * Byte.SIZE;
        for (int prefix = bits; prefix >= 0; prefix--) {
            var network = new IpNetwork(address, bits, prefix, parts.length == 2);
            if (parts.length == 1 || parts[1].equals(String.valueOf(prefix)) || parts[1].equals(network.netmask())) {
                return Optional.of(network);
            }
        }
        if (parts[1].matches("(?s)0.*|.*\\s.*")) {
            throw unsupported("this form of a network prefix");
        }
        return Optional.empty();
    }

    long version() {
        return bits == 32 ? 4 : 6;
    }

    BigInteger size() {
        return BigInteger.ONE.shiftLeft(bits - prefix);
    }

    BigInteger first() {
        return address.and(size().negate());
    }

    BigInteger last() {
        return first().add(size()).subtract(BigInteger.ONE);
    }

    String netmask() {
        return format(BigInteger.ONE.shiftLeft(bits).subtract(size()));
    }

    boolean contains(IpNetwork other) {
        return bits == other.bits && prefix <= other.prefix && first().equals(other.address.and(size().negate()));
    }

    /** Returns an address of the network. A negative index counts from the end. */
    Optional<BigInteger> findAddress(BigInteger index) {
        var offset = index.signum() < 0 ? index.add(size()) : index;
        return offset.signum() < 0 || offset.compareTo(size()) >= 0
                ? Optional.empty()
                : Optional.of(first().add(offset));
    }

    String format(BigInteger number) {
        if (number.signum() < 0 || number.bitLength() > bits) {
            throw invalid("the result is not an IPv" + version() + " address");
        }
        return InetAddresses.toAddrString(
                bits == 32 ? InetAddresses.fromIPv4BigInteger(number) : InetAddresses.fromIPv6BigInteger(number));
    }

    String formatWithPrefix(BigInteger number) {
        return format(number) + "/" + prefix;
    }
}
