package dev.runbook.etcd.history;

import dev.runbook.etcd.objects.RegistryKey;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/** Condenses a stream of changes into the newest groups of changes that a user would look for. */
public final class ChangeSummarizer implements Consumer<LoggedChange> {
    /** The resources that the control plane writes all the time. Only their deletion is notable. */
    private static final Set<String> STATUS_RESOURCES = Set.of("nodes", "endpoints");

    /** The records that Kubernetes writes and deletes in response to a change of a Service, a Pod or a Node. */
    private static final Set<String> DERIVED_RESOURCES =
            Set.of("ipaddresses", "ranges", "volumeattachments", "csinodes");

    /** The number of consecutive writes that an overview lists before it merges the older writes. */
    private static final int LISTED_WRITES = 3;

    /** Deletions form a group if they are at most this far apart. */
    private static final Duration MAX_PAUSE = Duration.ofSeconds(3);

    public enum Detail {
        /** Like {@link #OBJECTS}, but also hides status updates and objects that controllers own, and merges long series of writes. */
        OVERVIEW,
        /** Hides Leases, Events and the records that Kubernetes derives from other objects. */
        OBJECTS,
        /** Hides nothing, and has one group for each revision. */
        ALL
    }

    private final LogClock clock;
    private final Detail detail;
    private final int limit;
    private final long lastRevision;
    private final List<ChangeGroup> groups = new ArrayList<>();
    private final Map<RegistryKey, ChangeGroup> cascades = new HashMap<>();
    private final Map<String, ObjectState> states = new HashMap<>();
    private final Set<String> customApiGroups = new HashSet<>();
    private long omitted;

    /** Creates a summarizer that keeps the newest {@code limit} groups that start at or before {@code lastRevision}. */
    public ChangeSummarizer(LogClock clock, Detail detail, int limit, long lastRevision) {
        this.clock = clock;
        this.detail = detail;
        this.limit = limit;
        this.lastRevision = lastRevision;
    }

    @Override
    public void accept(LoggedChange change) {
        if (detail == Detail.ALL || change.kind() == LoggedChange.Kind.RANGE_DELETION) {
            addToGroup(change, change.kind() != LoggedChange.Kind.WRITE);
        } else if (!change.isRoutine(clock) && !isDerived(change.object())) {
            classify(change);
        }
    }

    /** A derived record is deleted after its source, so the revision before its deletion already lacks the source. */
    private boolean isDerived(RegistryKey object) {
        return DERIVED_RESOURCES.contains(object.resource())
                || (object.resource().equals("apiregistration.k8s.io/apiservices")
                        && customApiGroups.contains(getApiGroup(object)));
    }

    /** Returns the group in the name of an APIService (VERSION.GROUP) or a CustomResourceDefinition (PLURAL.GROUP). */
    private static String getApiGroup(RegistryKey object) {
        return object.name().substring(object.name().indexOf('.') + 1);
    }

    private void classify(LoggedChange change) {
        boolean removed = change.kind() == LoggedChange.Kind.DELETION;
        var object = change.object();
        if (object.isDefinition()) {
            customApiGroups.add(getApiGroup(object));
        }
        var state = ObjectState.of(change.value());
        var previous = Optional.ofNullable(removed ? states.remove(change.key()) : states.put(change.key(), state));
        if (previous.filter(ObjectState::terminating).isPresent() && (removed || state.terminating())) {
            // The deletion was already counted when it began.
            Optional.ofNullable(removed ? cascades.remove(object) : null).ifPresent(group -> group.extendTo(change));
            return;
        }
        boolean deletion = removed || state.terminating();
        var cascade = cascades.getOrDefault(object.toNamespaceKey(), cascades.get(object.toDefinitionKey()));
        if (cascade != null) {
            if (deletion) {
                cascade.add(change);
            }
            return;
        }
        // The last value of an object that is older than the history is unknown, so its deletion is always listed.
        boolean controlled = (removed ? previous.orElse(state) : state).controlled();
        boolean statusUpdate = !deletion
                && ((STATUS_RESOURCES.contains(object.resource()) && clock.isKubernetesKey(change.key()))
                        || previous.filter(old -> old.generation() != 0 && old.generation() == state.generation())
                                .isPresent());
        if (detail != Detail.OVERVIEW || !(controlled || statusUpdate)) {
            addToGroup(change, deletion);
        }
    }

    private void addToGroup(LoggedChange change, boolean deletion) {
        var group = new ChangeGroup(change, deletion);
        // On a busy cluster, unrelated writes fall between the deletions of one command.
        var continued = groups.reversed().stream()
                .filter(earlier -> earlier.isDeletion() == deletion)
                .findFirst()
                .filter(earlier -> !group.isCascading() && isContinuation(earlier, change, deletion));
        if (continued.isPresent()) {
            continued.get().add(change);
        } else if (change.revision() <= lastRevision) {
            group.add(change);
            groups.add(group);
            if (group.isCascading()) {
                cascades.put(change.object(), group);
            }
            discardOldGroups();
        }
    }

    private boolean isContinuation(ChangeGroup group, LoggedChange change, boolean deletion) {
        var last = group.last();
        if (group.isCascading() || (deletion && group.keys().contains(change.keyAsText()))) {
            return false;
        }
        if (last.revision() == change.revision() && last.index() == change.index()) {
            return true;
        }
        var before = clock.estimate(last.index()).earliest();
        var now = clock.estimate(change.index()).earliest();
        return deletion
                && detail != Detail.ALL
                && group.canInclude(change.object())
                && before.isPresent()
                && now.filter(before.get().plus(MAX_PAUSE)::isAfter).isPresent();
    }

    private void discardOldGroups() {
        int start = groups.size() - LISTED_WRITES - 2;
        if (detail == Detail.OVERVIEW
                && start >= 0
                && groups.subList(start, groups.size()).stream().noneMatch(ChangeGroup::isDeletion)) {
            groups.get(start).addAll(groups.remove(start + 1));
        }
        if (groups.size() > limit) {
            groups.removeFirst();
            omitted++;
        }
    }

    /** Returns the groups, newest first. */
    public List<ChangeGroup> groups() {
        return List.copyOf(groups.reversed());
    }

    /** Returns the number of older groups that exceeded the limit. */
    public long omitted() {
        return omitted;
    }
}
