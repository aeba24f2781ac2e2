package dev.runbook.steps.salvage;

import dev.runbook.facts.SurvivingData;
import dev.runbook.model.Problem;
import dev.runbook.step.StepContext;
import dev.runbook.steps.shared.RestoreTool;
import dev.runbook.steps.shared.ServerProgram;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Data of the members, the best first: as in an election of Raft, the log with the higher last term, then the longer one. It has
 * every entry that a majority had, if any survivor has. The term that a member voted in says nothing: one that was alone for
 * long has the highest.
 */
record Survivors(List<Survivor> ranked, List<String> without, Optional<String> leader) {
    private static final Comparator<Survivor> BY_LOG = Comparator.<Survivor>comparingLong(
                    survivor -> survivor.data().term())
            .thenComparingLong(Survivor::kept)
            .thenComparingLong(Survivor::committed)
            .reversed();

    /**
     * Data on a host.
     *
     * @param own whether it is the data of the host's member, and no copy that was given
     * @param etcd the server that can apply its log; empty where the database alone can be copied
     */
    record Survivor(String host, SurvivingData.Usable data, boolean own, Optional<RestoreTool> etcd) {
        /** The last entry that a snapshot made from it has. */
        long kept() {
            return etcd.isPresent() ? data.index() : data.applied();
        }

        /** The last entry that is certainly committed: a database has no other. */
        long committed() {
            return Math.max(data.committed(), data.applied());
        }

        /** The host, with the folder where that is not its member's own. */
        String name() {
            return own ? host : host + ":" + data.folder();
        }
    }

    static Survivors of(Salvage.Parameters parameters, StepContext context) {
        var found = new ArrayList<Survivor>();
        var without = new ArrayList<String>();
        for (var host : context.stepHosts()) {
            var data = context.cluster().of(host).surviving().orElse(List.of());
            if (data.isEmpty()) {
                without.add(host + ": there is no data of a member");
            }
            for (var each : data) {
                switch (each) {
                    case SurvivingData.Usable usable ->
                        found.add(new Survivor(
                                host,
                                usable,
                                context.cluster().of(host).member().stream()
                                        .anyMatch(member -> member.data().path().equals(usable.folder())),
                                parameters.databaseOnly()
                                        ? Optional.empty()
                                        : ServerProgram.find(context.cluster().of(host))));
                    case SurvivingData.Unusable(var folder, var why) ->
                        without.add(host + ": the data in " + folder + " cannot be used: " + why);
                }
            }
        }
        found.sort(BY_LOG);
        var leader = context.cluster()
                .answers()
                .flatMap(answers -> answers.leaderId().stream())
                .findFirst();
        return new Survivors(List.copyOf(found), List.copyOf(without), leader);
    }

    Survivor best(Salvage.Parameters parameters) {
        return wanted(parameters).findFirst().orElseThrow();
    }

    private Stream<Survivor> wanted(Salvage.Parameters parameters) {
        return ranked.stream()
                .filter(survivor -> parameters
                        .survivor()
                        .map(wanted -> wanted.equals(survivor.host()) || wanted.equals(survivor.name()))
                        .orElse(true));
    }

    List<Problem> problems(Salvage.Parameters parameters) {
        if (leader.isPresent() && ranked.isEmpty() && parameters.data().isEmpty()) {
            return List.of(Problem.ofCall(
                    "etcd-has-quorum",
                    "etcd has a leader (member " + leader.get() + "), so its data need not be salvaged",
                    "save a snapshot: `runbook apply backup -i INVENTORY -e to=backup.db`; or, if it is a"
                            + " new cluster on emptied disks, name the host and the folder of the old data: -e"
                            + " data=HOST:/var/lib/etcd"));
        }
        if (wanted(parameters).findAny().isEmpty()) {
            return List.of(Problem.ofCall(
                    "nothing-to-salvage",
                    (parameters.survivor().isPresent()
                                    ? parameters.survivor().get() + " has no data that can be used"
                                    : "no host has data that can be used")
                            + (without.isEmpty() ? "" : ": " + String.join("; ", without)),
                    ranked.isEmpty()
                            ? "first make hosts reachable that are down, because one may have the data; then restore"
                                    + " the last backup: `runbook backups list STORE` shows those in a store"
                            : "name one of: "
                                    + ranked.stream().map(Survivor::name).collect(Collectors.joining(", "))));
        }
        var clusters = wanted(parameters)
                .collect(Collectors.groupingBy(survivor -> survivor.data().clusterId()));
        return clusters.size() == 1
                ? List.of()
                : List.of(Problem.ofCall(
                        "several-clusters",
                        "the hosts have data of different clusters: "
                                + ranked.stream()
                                        .map(survivor -> survivor.name() + " of cluster "
                                                + survivor.data().clusterId() + " up to entry "
                                                + survivor.data().index())
                                        .collect(Collectors.joining(", ")),
                        "name the host whose data is wanted: -e survivor=HOST"));
    }
}
