package dev.runbook.engine.runtime.execute;

import dev.runbook.api.action.Action;
import dev.runbook.api.action.Effect;
import dev.runbook.api.action.HostQuery;
import dev.runbook.api.action.NodeUnreachableException;
import dev.runbook.api.model.HostQueryResult;
import dev.runbook.engine.runtime.execute.RecentChangeQuery.Changes;
import dev.runbook.engine.runtime.execute.RecentChangeQuery.Scope;
import dev.runbook.engine.transport.Node;
import dev.runbook.engine.transport.local.LocalEnvironment;
import dev.runbook.engine.transport.shell.RemoteShellNode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Finds the paths inside directories that remaining actions would replace or remove, and that have changed since the
 * run last changed the host. Timestamps decide, because recording the content of whole trees would slow down every run.
 */
record EditedTreeFinder(Node node, String run, Duration timeout) {
    /** An action that has yet to run, and the name of its step. */
    record RemainingAction(String step, Action action) {}

    /** A path that has changed, and the name of the step that would discard the change. */
    record ChangedPath(String path, String step, RecentChangeQuery.LastAction lastAction) {}

    private record Target(int action, RecentChangeQuery query, Optional<String> source) {}

    List<ChangedPath> find(List<RemainingAction> remaining) throws NodeUnreachableException {
        var targets = new ArrayList<Target>();
        for (int index = 0; index < remaining.size(); index++) {
            streamTargets(index, remaining.get(index).action()).forEach(targets::add);
        }
        var results = query(targets.stream().map(Target::query).toList());
        var found = new ArrayList<ChangedPath>();
        for (int index = 0; index < targets.size(); index++) {
            var target = targets.get(index);
            var changes = results.get(index);
            var members = changes.names().stream().allMatch(String::isEmpty)
                            || target.source().isEmpty()
                    ? Optional.<List<String>>empty()
                    : listMembers(target.source().get(), remaining.subList(0, target.action()));
            for (var name : changes.names()) {
                if (name.isEmpty() || members.isEmpty() || isWritten(name, members.get())) {
                    found.add(new ChangedPath(
                            join(target.query().path(), name),
                            remaining.get(target.action()).step(),
                            changes.lastAction()));
                }
            }
        }
        return found;
    }

    /**
     * Returns the answer to each query.
     *
     * @throws NodeUnreachableException also if the host cannot answer a query
     */
    List<Changes> query(List<RecentChangeQuery> queries) throws NodeUnreachableException {
        var changes = new ArrayList<Changes>();
        for (var result : queries.isEmpty() ? List.<HostQueryResult>of() : node.query(List.copyOf(queries), timeout)) {
            if (!(result instanceof HostQueryResult.NameList names)) {
                throw new NodeUnreachableException(
                        "cannot search " + queries.get(changes.size()).path() + " for changes"
                                + (result instanceof HostQueryResult.QueryFailure(var reason) ? ": " + reason : ""),
                        "");
            }
            changes.add(Changes.of(names));
        }
        return changes;
    }

    private Stream<Target> streamTargets(int index, Action action) {
        return action.hasEffect(Effect.WritesIntoDirectory.class)
                ? action.streamEffects(Effect.WritesIntoDirectory.class)
                        .map(write -> new Target(
                                index,
                                new RecentChangeQuery(
                                        run,
                                        join(write.directory(), write.name()),
                                        Scope.LINKED_TREE,
                                        write.source().orElse("")),
                                write.source()))
                : action.streamEffects(Effect.DiscardsContent.class)
                        .map(effect -> new Target(
                                index, new RecentChangeQuery(run, effect.path(), Scope.TREE, ""), Optional.empty()));
    }

    private static String join(String directory, String name) {
        return name.isEmpty() || directory.endsWith("/") ? directory + name : directory + "/" + name;
    }

    /** Matches a name at any depth, because options can remove the leading directories of the members of an archive. */
    private static boolean isWritten(String name, List<String> members) {
        return members.stream().anyMatch(member -> ("/" + member + "/").contains("/" + name + "/"));
    }

    /** Returns the paths in a source, or empty if they are unknown, for example because a download is still to come. */
    private Optional<List<String>> listMembers(String source, List<RemainingAction> earlier)
            throws NodeUnreachableException {
        for (var each : earlier.reversed()) {
            var upload = each.action()
                    .streamEffects(Effect.ReadsControllerFile.class)
                    .findFirst();
            if (upload.isPresent()
                    && each.action().effects().contains(new Effect.ReceivesFile(source, Optional.empty()))) {
                try (var controller = RemoteShellNode.onController(LocalEnvironment.INHERITED)) {
                    return listMembers(
                            controller, upload.get().source().toAbsolutePath().toString());
                }
            }
            if (each.action()
                    .streamAffectedPaths()
                    .anyMatch(path -> (source + "/").startsWith(path + "/") || path.startsWith(source + "/"))) {
                return Optional.empty();
            }
        }
        return listMembers(node, source);
    }

    private Optional<List<String>> listMembers(Node holder, String source) throws NodeUnreachableException {
        return holder.query(List.<HostQuery>of(new RecentChangeQuery.MemberQuery(source)), timeout)
                                .getFirst()
                        instanceof HostQueryResult.NameList(var names)
                ? Optional.of(names)
                : Optional.empty();
    }
}
