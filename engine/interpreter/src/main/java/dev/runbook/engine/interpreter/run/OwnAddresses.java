package dev.runbook.engine.interpreter.run;

import java.io.IOException;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** Recognizes the addresses and the name of this machine. Queries no name server, which could delay every plan. */
final class OwnAddresses {
    private static final Map<String, Boolean> KNOWN = new ConcurrentHashMap<>();

    private OwnAddresses() {}

    static boolean includes(String address) {
        return KNOWN.computeIfAbsent(address, OwnAddresses::check);
    }

    private static boolean check(String address) {
        try {
            if (address.matches("[\\d.]+|.*:.*")) {
                var literal = InetAddress.ofLiteral(address);
                return literal.isLoopbackAddress() || NetworkInterface.getByInetAddress(literal) != null;
            }
            var name = removeDomain(address);
            return name.equals("localhost")
                    || name.equalsIgnoreCase(removeDomain(Files.readString(Path.of("/proc/sys/kernel/hostname"))
                            .strip()));
        } catch (IOException | IllegalArgumentException _) {
            return false;
        }
    }

    private static String removeDomain(String name) {
        return name.replaceFirst("\\..*", "");
    }
}
