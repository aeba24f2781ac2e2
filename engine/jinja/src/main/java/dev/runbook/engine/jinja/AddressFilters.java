package dev.runbook.engine.jinja;

import static dev.runbook.engine.jinja.JinjaException.unsupported;
import static dev.runbook.engine.jinja.Values.NONE;
import static dev.runbook.engine.jinja.Values.asString;
import static dev.runbook.engine.jinja.Values.toText;

import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The filters {@code ipaddr}, for IPv4, and {@code ipwrap} of the collection {@code ansible.utils}. */
final class AddressFilters {
    private static final String OCTET = "(?:25[0-5]|2[0-4]\\d|1\\d\\d|[1-9]?\\d)";
    private static final Pattern IPV4 =
            Pattern.compile("(" + OCTET + "(?:\\." + OCTET + "){3})(?:/(3[0-2]|[12]?\\d))?");

    private AddressFilters() {}

    static Optional<Filters.Operation> find(String name) {
        return switch (name.replaceFirst("^ansible\\.(utils|netcommon)\\.", "")) {
            case "ipaddr" ->
                Optional.of((value, arguments) -> query(asString(value), toText(arguments.take("query", ""))));
            case "ipwrap" ->
                Optional.of((value, _) ->
                        value instanceof List ? Values.mapItems(value, AddressFilters::wrap) : wrap(value));
            default -> Optional.empty();
        };
    }

    private static Object wrap(Object value) {
        var text = asString(value);
        if (IPV4.matcher(text).matches()
                || !text.matches("[\\d./]+|[\\p{XDigit}:./]*:[\\p{XDigit}.]*:[\\p{XDigit}:./]*")) {
            return text;
        }
        // Ansible normalizes the address. An address with one gap and no two zero groups in a row is already normal.
        var groups =
                Stream.of(text.split(":", -1)).filter(group -> !group.isEmpty()).toList();
        boolean isComplete = text.matches("\\w+(:\\w+){7}")
                || (groups.size() < 7 && text.matches("(\\w+(:\\w+)*)?::(\\w+(:\\w+)*)?"));
        if (isComplete
                && groups.stream().allMatch(group -> group.matches("0|[1-9a-f][0-9a-f]{0,3}"))
                && !text.matches(".*(\\b0:0|\\b0::|::0).*|::.+:.*")) {
            return "[" + text + "]";
        }
        throw unsupported("ipwrap for an address that is not in its canonical form");
    }

    private static Object query(String text, String query) {
        var parsed = IPV4.matcher(text);
        if (!parsed.matches()) {
            if (text.isEmpty() || text.matches("[\\w.-]*[g-wyzG-WYZ][\\w.-]*")) {
                return false;
            }
            throw unsupported("ipaddr for a value other than an IPv4 address, an IPv4 network or a host name");
        }
        long address = Stream.of(parsed.group(1).split("\\."))
                .mapToLong(Long::parseLong)
                .reduce(0, (high, low) -> (high << 8) | low);
        long prefix = parsed.group(2) == null ? 32 : Long.parseLong(parsed.group(2));
        long size = 1L << (32 - prefix);
        long network = address & -size;
        if (query.matches("-?\\d{1,10}") && size > 1) {
            long index = Long.parseLong(query);
            return index < -size || index >= size ? false : format(network + Math.floorMod(index, size)) + "/" + prefix;
        }
        return switch (query) {
            case "" -> text;
            case "address" -> size <= 2 || address != network ? format(address) : NONE;
            case "net" -> size > 1 && address == network ? text : NONE;
            case "network" -> format(network);
            case "netmask" -> format(-size);
            case "broadcast" -> size > 2 ? format(network + size - 1) : NONE;
            case "prefix" -> prefix;
            case "size" -> size;
            default -> throw unsupported("ipaddr('" + query + "')");
        };
    }

    private static String format(long address) {
        return IntStream.of(24, 16, 8, 0)
                .mapToObj(shift -> String.valueOf((address >> shift) & 0xff))
                .collect(Collectors.joining("."));
    }
}
