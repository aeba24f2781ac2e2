package dev.runbook.engine.jinja;

import static dev.runbook.engine.jinja.JinjaException.invalid;
import static dev.runbook.engine.jinja.JinjaException.unsupported;
import static dev.runbook.engine.jinja.Values.NONE;
import static dev.runbook.engine.jinja.Values.asLong;
import static dev.runbook.engine.jinja.Values.asString;
import static dev.runbook.engine.jinja.Values.isTrue;
import static dev.runbook.engine.jinja.Values.toText;

import java.math.BigInteger;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/** The common address filters of the collection {@code ansible.utils}. */
final class AddressFilters {
    private static final Pattern COLLECTION = Pattern.compile("^ansible\\.(utils|netcommon)\\.");

    private static final List<String> PRIVATE_RANGES = List.of(
            "10.0.0.0/8",
            "100.64.0.0/10",
            "127.0.0.0/8",
            "169.254.0.0/16",
            "172.16.0.0/12",
            "192.168.0.0/16",
            "::1",
            "fc00::/7",
            "fe80::/10");

    /** The ranges around IANA's other special addresses, which the versions of Python's netaddr classify differently. */
    private static final List<String> SPECIAL_RANGES = List.of(
            "0.0.0.0/8",
            "192.0.0.0/22",
            "192.88.99.0/24",
            "198.18.0.0/15",
            "198.51.100.0/24",
            "203.0.113.0/24",
            "224.0.0.0/3",
            "::/3",
            "2001::/23",
            "2001:db8::/32",
            "2002::/16",
            "4000::/2",
            "8000::/1");

    private AddressFilters() {}

    static Optional<Filters.Operation> find(String qualifiedName) {
        var name = COLLECTION.matcher(qualifiedName).replaceFirst("");
        Filters.Operation filter = switch (name) {
            case "ipaddr", "ipv4", "ipv6" ->
                (value, arguments) -> select(name, value, toText(arguments.take("query", "")));
            case "ipwrap" ->
                (value, _) ->
                        value instanceof List ? Values.mapItems(value, AddressFilters::wrap) : wrap(asString(value));
            case "ipmath" ->
                (value, arguments) -> {
                    var network = requireAddress(value);
                    return network.format(network.address().add(BigInteger.valueOf(asLong(arguments.take("amount")))));
                };
            case "nthhost" ->
                (value, arguments) -> {
                    var network = requireAddress(value);
                    long index = asLong(arguments.take("query"));
                    var address = network.findAddress(BigInteger.valueOf(index));
                    if (address.isEmpty() && index < 0) {
                        throw invalid("the index of nthhost is outside the network");
                    }
                    return address.<Object>map(network::format).orElse(false);
                };
            default -> null;
        };
        return Optional.ofNullable(filter);
    }

    private static IpNetwork requireAddress(Object value) {
        return IpNetwork.parse(value)
                .orElseThrow(() -> unsupported("this filter for a value that is not an IP address"));
    }

    private static Object wrap(Object value) {
        var network = IpNetwork.parse(value).orElse(null);
        if (network == null || network.version() == 4) {
            return value;
        }
        return "[" + network.format(network.address()) + "]" + (network.hasPrefix() ? "/" + network.prefix() : "");
    }

    private static Object select(String filter, Object value, String query) {
        if (Values.isSequence(value)) {
            var results = Values.mapItems(value, item -> select(filter, item, query));
            results.removeIf(result -> !isTrue(result));
            return results;
        }
        var network = IpNetwork.parse(value).orElse(null);
        if (network == null || !(filter.equals("ipaddr") || filter.equals("ipv" + network.version()))) {
            return false;
        }
        if (query.matches("-?\\d{1,39}")) {
            return network.prefix() == network.bits()
                    ? describe(network, "")
                    : network.findAddress(new BigInteger(query))
                            .<Object>map(network::formatWithPrefix)
                            .orElse(false);
        }
        if (query.equals("private")) {
            return isPrivate(network) ? value : NONE;
        }
        var range = IpNetwork.parse(query);
        if (range.isPresent()) {
            return range.get().contains(network) ? value : NONE;
        }
        return describe(network, query);
    }

    private static boolean isPrivate(IpNetwork network) {
        var address = new IpNetwork(network.address(), network.bits(), network.bits(), false);
        if (PRIVATE_RANGES.stream().anyMatch(range -> requireAddress(range).contains(address))) {
            return true;
        }
        if (SPECIAL_RANGES.stream().anyMatch(range -> requireAddress(range).contains(address))) {
            throw unsupported("ipaddr('private') for a reserved address");
        }
        return false;
    }

    private static Object describe(IpNetwork network, String query) {
        var address = network.address();
        int hostBits = network.bits() - network.prefix();
        boolean isNetwork = hostBits > 0 && address.equals(network.first());
        // Both addresses of a point-to-point network belong to hosts (RFC 3021).
        boolean hasBroadcast = hostBits > 1;
        return switch (query) {
            case "" -> network.hasPrefix() ? network.formatWithPrefix(address) : network.format(address);
            case "bool" -> true;
            case "address", "ip" ->
                isNetwork && hasBroadcast && network.version() == 4 ? NONE : network.format(address);
            case "host" -> isNetwork && hasBroadcast ? NONE : network.formatWithPrefix(address);
            case "host/prefix", "address/prefix" ->
                hasBroadcast && (isNetwork || address.equals(network.last()))
                        ? false
                        : network.formatWithPrefix(address);
            case "cidr" -> network.formatWithPrefix(address);
            case "net" -> isNetwork ? network.formatWithPrefix(address) : NONE;
            case "subnet", "network/prefix" -> network.formatWithPrefix(network.first());
            case "network" -> network.format(network.first());
            case "netmask" -> network.netmask();
            case "broadcast" -> hasBroadcast ? network.format(network.last()) : NONE;
            case "prefix" -> (long) network.prefix();
            case "size" -> hostBits < Long.SIZE - 1 ? (Object) network.size().longValueExact() : network.size();
            case "type" -> isNetwork ? "network" : "address";
            case "version" -> network.version();
            case "first_usable", "last_usable" -> {
                if (!network.hasPrefix()) {
                    throw invalid(query + " needs a network");
                }
                var reserved = hasBroadcast ? BigInteger.ONE : BigInteger.ZERO;
                yield hostBits == 0
                        ? NONE
                        : network.format(
                                query.equals("first_usable")
                                        ? network.first().add(reserved)
                                        : network.last().subtract(reserved));
            }
            default -> throw unsupported("ipaddr('" + query + "')");
        };
    }
}
