package dev.runbook.etcd.operations.restore;

import dev.runbook.api.action.Effect;
import dev.runbook.engine.runtime.journal.RunPlan;
import dev.runbook.engine.runtime.plan.Plan;
import dev.runbook.etcd.cluster.datadir.MoveMemberData;
import dev.runbook.etcd.cluster.model.MemberDataLocation;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;

/** Finds the old data directories after a restore, by applying the moves in its plan to their original paths. */
public final class ReplacedDataFinder {
    private ReplacedDataFinder() {}

    /**
     * Returns where each host keeps the member data that a completed restore replaced. Hosts that had no data are
     * omitted.
     */
    public static SortedMap<String, MemberDataLocation> findReplacedData(RunPlan plan) {
        var locations = new TreeMap<String, MemberDataLocation>();
        for (var step : plan.steps()) {
            step.actions().forEach((host, actions) -> {
                for (var action : actions) {
                    if (action instanceof RestoreSnapshot restore) {
                        restore.replaces().ifPresent(data -> locations.put(host, data));
                    }
                    action.streamEffects(Effect.MovesPath.class)
                            .forEach(move -> locations.computeIfPresent(host, (_, data) -> applyMove(move, data)));
                }
            });
        }
        return locations;
    }

    /** Returns the directories to which a plan moves the existing data of members, in the form {@code host:path}. */
    public static List<String> listRetiredDirectories(RunPlan plan) {
        var directories = new TreeSet<String>();
        for (var step : plan.steps()) {
            step.actions().forEach((host, actions) -> {
                for (var action : actions) {
                    if (action instanceof MoveMemberData move
                            && move.purpose() == MoveMemberData.Purpose.RETIRE
                            && move.oldData().isPresent()) {
                        directories.add(host + ":" + move.to().replaceFirst("/member$", ""));
                    }
                }
            });
        }
        return List.copyOf(directories);
    }

    /** Lists the distinct data directories in a result of {@link #findReplacedData}. */
    public static String formatDirectories(Map<String, MemberDataLocation> locations) {
        var directories = new TreeSet<String>();
        locations.values().forEach(location -> directories.add(location.dataDirectory()));
        return String.join(", ", directories);
    }

    /** Returns the distinct data directories that the members had before a restore with {@code data_dir}. */
    static List<String> findFormerDataDirectories(RunPlan plan) {
        var directories = new TreeSet<String>();
        for (var step : plan.steps()) {
            for (var actions : step.actions().values()) {
                // Only a restore step with data_dir moves the restored data itself. Otherwise, switch-data moves it.
                boolean isRelocated = actions.stream().anyMatch(MoveMemberData.class::isInstance);
                for (var action : actions) {
                    if (isRelocated && action instanceof RestoreSnapshot restore) {
                        restore.replaces().ifPresent(data -> directories.add(data.dataDirectory()));
                    }
                }
            }
        }
        return List.copyOf(directories);
    }

    /** Returns where the data at a location of a host is after the plan has run. */
    public static MemberDataLocation followMoves(Plan plan, String host, MemberDataLocation data) {
        var location = data;
        for (var step : plan.steps()) {
            for (var action : step.actionsOn(host)) {
                for (var move : action.streamEffects(Effect.MovesPath.class).toList()) {
                    location = applyMove(move, location);
                }
            }
        }
        return location;
    }

    private static MemberDataLocation applyMove(Effect.MovesPath move, MemberDataLocation data) {
        var member = applyMove(move, data.dataDirectory() + "/member");
        return new MemberDataLocation(
                member.substring(0, member.lastIndexOf('/')),
                data.walDirectory().map(wal -> applyMove(move, wal)));
    }

    private static String applyMove(Effect.MovesPath move, String path) {
        return (path + "/").startsWith(move.path() + "/")
                ? move.target() + path.substring(move.path().length())
                : path;
    }
}
