package dev.runbook.engine.language.inventory;

import dev.runbook.api.model.Problem;
import dev.runbook.api.model.SourcePosition;
import dev.runbook.engine.formats.text.SpellingSuggester;
import dev.runbook.engine.formats.yaml.YamlValue.Scalar;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;

/** The hierarchy of groups, which determines the hosts of each group and the precedence of group variables. */
final class InventoryGroupTree {
    private static final String PRIORITY = "ansible_group_priority";

    private static final int MAX_DEPTH = 100;

    private final UnresolvedInventory draft;
    private final Map<String, Set<String>> parents = new HashMap<>();
    private final Map<String, Integer> depths = new HashMap<>();
    private final Map<String, Set<String>> members = new HashMap<>();

    /** The number of levels in each checked group, including the group itself. */
    private final Map<String, Integer> heights = new HashMap<>();

    private boolean isTooDeep;

    /** Validates the inventory groups, and makes each top-level group a child of {@code all}. */
    InventoryGroupTree(UnresolvedInventory draft, Consumer<Problem> problems) {
        this.draft = draft;
        for (var name : List.copyOf(draft.groups.keySet())) {
            checkNesting(name, new ArrayDeque<>(), problems);
        }
        draft.groups.forEach((name, group) -> group.children.forEach((child, position) -> {
            parents.computeIfAbsent(child, ignored -> new HashSet<>()).add(name);
            checkChildGroupIsDefined(child, position, problems);
        }));
        collectUngroupedHosts();
        draft.groups.forEach((name, group) -> {
            if (group.vars.get(PRIORITY) instanceof Scalar priority && priority.isEncryptedOrTemplated()) {
                problems.accept(Problem.at(
                        priority.position(),
                        "opaque-variable",
                        PRIORITY + " of group " + name + " must be a number, not " + priority.describe(),
                        "set the variable to a plain-text value"));
            }
        });
    }

    List<String> listChildren(String group) {
        if (!group.equals(InventoryGroup.ALL)) {
            return List.copyOf(draft.getOrCreateGroup(group).children.keySet());
        }
        return draft.groups.keySet().stream()
                .filter(name -> !name.equals(InventoryGroup.ALL) && computeDepth(name) == 1)
                .toList();
    }

    Set<String> collectHosts(String group) {
        var known = members.get(group);
        if (known != null) {
            return known;
        }
        if (group.equals(InventoryGroup.ALL)) {
            return draft.hosts.keySet();
        }
        Set<String> hosts = new LinkedHashSet<>(draft.getOrCreateGroup(group).hosts);
        listChildren(group).forEach(child -> hosts.addAll(collectHosts(child)));
        members.put(group, hosts);
        return hosts;
    }

    /** Returns the hosts of a group in Ansible's breadth-first order, starting with the group's own hosts. */
    List<String> listHostsInSubscriptOrder(String group) {
        Set<String> ordered = new LinkedHashSet<>();
        Set<String> seen = new LinkedHashSet<>(List.of(group));
        for (Deque<String> queue = new ArrayDeque<>(seen); !queue.isEmpty(); ) {
            var next = queue.removeFirst();
            ordered.addAll(draft.getOrCreateGroup(next).hosts);
            listChildren(next).stream().filter(seen::add).forEach(queue::addLast);
        }
        if (group.equals(InventoryGroup.ALL)) {
            // The implicit localhost can join a group, but never belongs to `all`.
            ordered.retainAll(draft.hosts.keySet());
        }
        return List.copyOf(ordered);
    }

    /** Returns the groups of a host in ascending precedence, sorted by depth, ansible_group_priority and name. */
    List<String> sortByPrecedence(List<String> groups) {
        return groups.stream()
                .sorted(Comparator.comparingInt(this::computeDepth)
                        .thenComparingLong(this::readPriority)
                        .thenComparing(Comparator.naturalOrder()))
                .toList();
    }

    /** Returns the depth of an inventory group, which is the length of the longest path to it from {@code all}. */
    private int computeDepth(String group) {
        var known = depths.get(group);
        if (known != null) {
            return known;
        }
        var depth = group.equals(InventoryGroup.ALL)
                ? 0
                : 1
                        + parents.getOrDefault(group, Set.of()).stream()
                                .mapToInt(this::computeDepth)
                                .max()
                                .orElse(0);
        depths.put(group, depth);
        return depth;
    }

    private long readPriority(String group) {
        return draft.getOrCreateGroup(group).vars.get(PRIORITY) instanceof Scalar scalar
                        && scalar.toJavaValue() instanceof Long priority
                ? priority
                : 1;
    }

    private void collectUngroupedHosts() {
        Set<String> grouped = new HashSet<>();
        draft.groups.forEach((name, group) -> {
            if (!name.equals(InventoryGroup.ALL) && !name.equals(InventoryGroup.UNGROUPED)) {
                grouped.addAll(group.hosts);
            }
        });
        // A host listed before the first INI section is not ungrouped if it also appears in a group later in the file.
        draft.getOrCreateGroup(InventoryGroup.UNGROUPED).hosts.removeAll(grouped);
        draft.hosts.keySet().stream()
                .filter(host -> !grouped.contains(host))
                .forEach(draft.getOrCreateGroup(InventoryGroup.UNGROUPED).hosts::add);
    }

    /**
     * Reports a child group that the inventory does not define. Ansible would create an empty group, so a misspelled
     * group name would silently exclude hosts.
     */
    private void checkChildGroupIsDefined(String child, SourcePosition position, Consumer<Problem> problems) {
        if (draft.getOrCreateGroup(child).defined) {
            return;
        }
        var known = draft.groups.entrySet().stream()
                .filter(group -> group.getValue().defined && !group.getKey().equals(InventoryGroup.UNGROUPED))
                .map(Map.Entry::getKey)
                .toList();
        var problem = Problem.at(
                position,
                "unknown-group",
                "group " + child + " is referenced here, but no inventory defines its hosts or children",
                SpellingSuggester.buildSuggestionOrFallback(
                        child, known, "if the group is intentionally empty, add `hosts: {}` to it"));
        problems.accept(
                SpellingSuggester.findMostSimilarName(child, known).isPresent() ? problem : problem.asWarning());
    }

    /** Removes each edge that causes a cycle or too many levels, so that the rest of the inventory can still be checked. */
    private int checkNesting(String name, Deque<String> path, Consumer<Problem> problems) {
        var known = heights.get(name);
        if (known != null) {
            return known;
        }
        path.addLast(name);
        int height = 1;
        var children = draft.getOrCreateGroup(name).children.entrySet().iterator();
        while (children.hasNext()) {
            var child = children.next();
            if (path.contains(child.getKey()) || child.getKey().equals(InventoryGroup.ALL)) {
                problems.accept(createCycleProblem(child.getKey(), child.getValue(), path));
                children.remove();
                continue;
            }
            int below = path.size() == MAX_DEPTH ? 1 : checkNesting(child.getKey(), path, problems);
            if (path.size() + below > MAX_DEPTH) {
                reportDepth(child.getKey(), child.getValue(), problems);
                children.remove();
            } else {
                height = Math.max(height, below + 1);
            }
        }
        path.removeLast();
        heights.put(name, height);
        return height;
    }

    private void reportDepth(String child, SourcePosition position, Consumer<Problem> problems) {
        if (!isTooDeep) {
            problems.accept(Problem.at(
                    position,
                    "inventory-structure",
                    "with group " + child + ", the nesting of groups exceeds the limit of " + MAX_DEPTH + " levels",
                    "make the lower groups direct children of a higher group"));
        }
        isTooDeep = true;
    }

    private static Problem createCycleProblem(String child, SourcePosition position, Deque<String> path) {
        if (child.equals(InventoryGroup.ALL)) {
            return Problem.at(
                    position,
                    "cyclic-group",
                    "group \"all\" cannot be a child of another group",
                    "remove \"all\" from the list of children");
        }
        List<String> cycle = new ArrayList<>(path);
        cycle.add(child);
        return Problem.at(
                position,
                "cyclic-group",
                "group " + child + " contains itself: "
                        + String.join(" > ", cycle.subList(cycle.indexOf(child), cycle.size())),
                "remove one of the child entries to break the cycle");
    }
}
