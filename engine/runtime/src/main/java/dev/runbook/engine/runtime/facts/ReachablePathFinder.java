package dev.runbook.engine.runtime.facts;

import dev.runbook.api.model.PathResolution;
import dev.runbook.api.step.FactRequest;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Finds every path that the steps of a run may reach on one host.
 *
 * <p>Where a path leads depends on the symbolic links at the time of the step, and steps create and remove links. The
 * search therefore treats each name as a directory, as the link that it is now, and as each link that a step puts there.
 */
final class ReachablePathFinder {
    /** The number of links that the search follows in one path. The host resolves longer chains during the run. */
    private static final int MAX_LINKS = 8;

    /** Limits the search for one path, because the number of possibilities grows exponentially with loops of links. */
    private static final int MAX_POSITIONS = 2000;

    /**
     * The result of a search.
     *
     * @param all the paths, including their parent directories
     * @param named the paths at which a requested path may end
     * @param withContent the paths whose content a step compares
     */
    record ReachablePaths(SortedSet<String> all, Set<String> named, Set<String> withContent) {}

    private record Position(String directory, List<String> remaining, int links) {}

    private final Function<String, Optional<String>> existingLinks;
    private final Map<String, Set<String>> plannedLinks = new HashMap<>();
    private final ReachablePaths found = new ReachablePaths(new TreeSet<>(), new HashSet<>(), new HashSet<>());

    private ReachablePathFinder(Function<String, Optional<String>> existingLinks) {
        this.existingLinks = existingLinks;
    }

    /**
     * Returns the paths that the requests may reach.
     *
     * @param existingLinks returns the target of a path that is known to be a link before the run
     */
    static ReachablePaths find(
            List<FactRequest.PathRequest> requests, Function<String, Optional<String>> existingLinks) {
        var finder = new ReachablePathFinder(existingLinks);
        requests.forEach(finder::search);
        // A link can affect a request that precedes it in the list, because repeated requests are listed only once.
        if (!finder.plannedLinks.isEmpty()) {
            requests.forEach(finder::search);
        }
        return finder.found;
    }

    private void search(FactRequest.PathRequest request) {
        var ends = new HashSet<String>();
        var seen = new HashSet<Position>();
        var pending = new ArrayDeque<>(List.of(new Position("", PathResolution.splitNames(request.path()), 0)));
        while (!pending.isEmpty() && seen.size() < MAX_POSITIONS) {
            var position = pending.removeFirst();
            if (!seen.add(position)) {
                continue;
            }
            if (position.remaining().isEmpty()) {
                ends.add(position.directory());
            } else {
                pending.addAll(listNextPositions(position, request.linkTarget().isEmpty()));
            }
        }
        found.named().addAll(ends);
        if (request.includesContent()) {
            found.withContent().addAll(ends);
        }
        request.linkTarget()
                .ifPresent(target -> ends.forEach(end ->
                        plannedLinks.computeIfAbsent(end, _ -> new TreeSet<>()).add(target)));
    }

    private List<Position> listNextPositions(Position position, boolean followsLastLink) {
        var directory = position.directory();
        var name = position.remaining().getFirst();
        var rest = position.remaining().subList(1, position.remaining().size());
        if (name.equals(".") || name.equals("..")) {
            var next = name.equals(".") ? directory : directory.substring(0, Math.max(0, directory.lastIndexOf('/')));
            return List.of(new Position(next, rest, position.links()));
        }
        var path = directory + "/" + name;
        found.all().add(path);
        var direct = new Position(path, rest, position.links());
        var existingLink = existingLinks.apply(path);
        boolean mayBeLink = existingLink.isPresent() || plannedLinks.containsKey(path);
        if (!mayBeLink || position.links() >= MAX_LINKS || (!followsLastLink && rest.isEmpty())) {
            return List.of(direct);
        }
        var throughLinks = Stream.concat(existingLink.stream(), plannedLinks.getOrDefault(path, Set.of()).stream())
                .map(target -> new Position(
                        target.startsWith("/") ? "" : directory,
                        Stream.concat(PathResolution.splitNames(target).stream(), rest.stream())
                                .toList(),
                        position.links() + 1));
        return Stream.concat(Stream.of(direct), throughLinks).toList();
    }
}
