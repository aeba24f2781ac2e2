package dev.runbook.fleet;

import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.Locale;
import java.util.concurrent.CountDownLatch;

/** Runs a fleet for manual use until Enter or SIGTERM: {@code external trixie 3}, {@code stacked 3} or {@code stacked 3 1.33.4 forky}. */
public final class FleetMain {
    private FleetMain() {}

    public static void main(String[] arguments) throws IOException, InterruptedException {
        PrintStream out = new PrintStream(System.out, true, StandardCharsets.UTF_8);
        Instant begin = Instant.now();
        try (Fleet fleet = start(arguments, out)) {
            out.printf(
                    "started in %d ms%n", Duration.between(begin, Instant.now()).toMillis());
            fleet.nodes().forEach(node -> out.printf("  %s, container %.12s%n", node, node.containerId()));
            out.printf("directory: %s%n", fleet.directory());
            FleetNode first = fleet.nodes().getFirst();
            out.printf(
                    "try: ssh -i %1$s/id_ed25519 -o UserKnownHostsFile=%1$s/known_hosts root@%2$s%n",
                    fleet.directory(), first.address());
            out.println("Enter or SIGTERM removes the fleet.");
            if (System.in.read() < 0) {
                // Without a terminal only a signal removes the fleet, through its shutdown hook.
                new CountDownLatch(1).await();
            }
        }
    }

    private static Fleet start(String[] arguments, PrintStream out) {
        return switch (String.join(" ", arguments).toLowerCase(Locale.ROOT).split(" ")) {
            case String[] words
            when words.length == 3 && words[0].equals("external") ->
                Fleet.external(
                        DebianSuite.valueOf(words[1].toUpperCase(Locale.ROOT)),
                        Integer.parseInt(words[2]),
                        out::println);
            case String[] words
            when words.length >= 2 && words.length <= 4 && words[0].equals("stacked") ->
                Fleet.stacked(kubernetes(words), etcd(words), Integer.parseInt(words[1]), out::println);
            case String[] words
            when words.length >= 2 && words.length <= 4 && words[0].equals("bare") ->
                Fleet.bare(kubernetes(words), etcd(words), Integer.parseInt(words[1]), out::println);
            case String[] words ->
                throw new IllegalArgumentException(
                        "usage: external SUITE MEMBERS, or stacked|bare MEMBERS [KUBERNETES-VERSION [SUITE]],"
                                + " where SUITE is bookworm, trixie or forky; found " + Arrays.toString(words));
        };
    }

    private static KubernetesVersion kubernetes(String[] words) {
        return words.length > 2 ? KubernetesVersion.parse(words[2]) : KubernetesVersion.DEFAULT;
    }

    private static DebianSuite etcd(String[] words) {
        return words.length > 3 ? DebianSuite.valueOf(words[3].toUpperCase(Locale.ROOT)) : DebianSuite.TRIXIE;
    }
}
