package dev.runbook.cli.options;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The options that identify an earlier run and the source of its journal. */
public final class RunSelectionOptions {
    @Parameters(
            paramLabel = "RUN",
            description = "The run ID, as listed by `runbook runs` or by `runbook runs --from-node HOST -i INVENTORY`.")
    public String run = "";

    @Mixin
    InventoryOverrideOptions inventory = new InventoryOverrideOptions();

    @Option(
            names = "--from-node",
            paramLabel = "HOST",
            description =
                    "Take over the run using the journals on its hosts, if this machine does not have the journal of"
                            + " the run. HOST is any host of the run. Requires -i.")
    @Nullable
    String fromNode;

    @Option(
            names = "--trust-plan",
            paramLabel = "SHA256",
            description = "Trust the plan with this checksum, which --from-node has read from a host, to act on the"
                    + " controller and on hosts that have no copy of the plan. A command that needs this option"
                    + " prints what to review and the checksum.")
    @Nullable
    String trustedPlan;

    @Option(
            names = "--take-over",
            description =
                    "If another process on this machine is executing the run, ask that process to stop, and continue"
                            + " after it has stopped.")
    public boolean takeOver;

    @Option(
            names = "--file",
            paramLabel = "FILE",
            description =
                    "The local path of a file that still needs to be uploaded to the hosts, such as the snapshot. Can"
                            + " be repeated.")
    public List<Path> files = new ArrayList<>();

    public List<Path> inventories() {
        return inventory.inventories();
    }

    public Optional<String> takeoverHost() {
        return Optional.ofNullable(fromNode);
    }

    public Optional<String> trustedPlanDigest() {
        return Optional.ofNullable(trustedPlan);
    }
}
