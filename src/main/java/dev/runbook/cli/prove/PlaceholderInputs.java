package dev.runbook.cli.prove;

import dev.runbook.cli.terminal.UsageError;
import dev.runbook.load.InputDeclaration;
import dev.runbook.load.Loader;
import dev.runbook.load.Request;
import dev.runbook.load.inventory.Host;
import dev.runbook.node.sim.SimFleet;
import dev.runbook.node.sim.files.JoiningMember;
import dev.runbook.steps.StepTypes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Placeholders for required inputs without a value, sufficient to try a runbook on simulated nodes. */
final class PlaceholderInputs {
    /** A public key of age, for the data of simulated nodes. */
    private static final String RECIPIENT = "age1ql3z7hjy54pw3hyww5ayyfg7zqgvc7w3j2elw8zmrj2kg5sfn9aqmcac8p";

    private PlaceholderInputs() {}

    /** A value for each of them. */
    static List<Request.GivenText> of(Request request, Path folder, Cluster cluster) throws UsageError, IOException {
        var hosts = Loader.inventory(request).inventory().hosts();
        var values = new ArrayList<Request.GivenText>();
        var awaited = new Loader(StepTypes.ALL)
                .check(request).awaited().stream().map(InputDeclaration::name).toList();
        for (var name : awaited) {
            var path = folder.resolve(name);
            if (name.equals("snapshot")) {
                snapshot(cluster.of(hosts), path);
            } else if (name.equals("program")) {
                Files.createFile(path);
            }
            var value = switch (name) {
                case "member" -> member(hosts);
                case "encrypt_to" -> RECIPIENT;
                // What is encrypted goes into a store.
                case "to" -> awaited.contains("encrypt_to") ? path.toUri().toString() : path.toString();
                case "version" -> request.runbook().toString().contains("downgrade") ? "3.5.12" : "3.5.30";
                case "gone" -> JoiningMember.NAME_OF_GONE;
                default -> path.toString();
            };
            values.add(new Request.GivenText(name + "=" + value, "placeholder"));
        }
        return values;
    }

    /** The host whose member is to join, else the last one with a member. */
    private static String member(List<Host> hosts) {
        return hosts.stream()
                .filter(host -> host.text("etcd_member").isPresent())
                .findFirst()
                .or(() -> hosts.stream()
                        .filter(host -> host.groups().contains("etcd"))
                        .reduce((_, last) -> last))
                .map(Host::name)
                .orElse("member");
    }

    /** Makes the simulated nodes, only when a snapshot of them is needed. */
    @FunctionalInterface
    interface Cluster {
        SimFleet of(List<Host> hosts) throws UsageError;
    }

    private static void snapshot(SimFleet fleet, Path target) throws UsageError {
        try {
            // Of a member that does not run, too: the plan then says why it does not.
            if (!fleet.writeSnapshot(target)) {
                throw new UsageError("no simulated host has a member to take a snapshot of; try -e snapshot=FILE");
            }
        } catch (IOException e) {
            throw new UsageError("cannot write the placeholder " + target + ": " + e.getMessage());
        }
    }
}
