package dev.runbook.etcd.cluster.lineage;

import dev.runbook.engine.formats.json.JsonRecordMapper;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.json.JsonMapper;

/** A set of records, which their predecessors order partially. */
public record Lineage(List<ClusterRecord> records) {
    /** Keeps the first record of each run. */
    public Lineage {
        var byRun = new LinkedHashMap<String, ClusterRecord>();
        for (var record : records) {
            byRun.putIfAbsent(record.run(), record);
        }
        records = List.copyOf(byRun.values());
    }

    /** Defers the creation of the mapper, which most commands never need. */
    private static final class Json {
        static final JsonMapper MAPPER = JsonRecordMapper.createStrictMapper()
                .rebuild()
                .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
                .build();
    }

    /** Parses the text of {@link ClusterRecord#PATH}, or returns empty if the text is not an array of records. */
    public static Optional<Lineage> parse(String text) {
        try {
            var records = Json.MAPPER.readValue(text, ClusterRecord[].class);
            return records == null || Arrays.asList(records).contains(null)
                    ? Optional.empty()
                    : Optional.of(new Lineage(List.of(records)));
        } catch (JacksonException e) {
            return Optional.empty();
        }
    }

    /** Returns the text of {@link ClusterRecord#PATH}, with one record on each line. */
    public String format() {
        var lines = records.stream().map(Json.MAPPER::writeValueAsString).toList();
        return "[\n" + String.join(",\n", lines) + "\n]\n";
    }

    public Lineage with(Collection<ClusterRecord> others) {
        var all = new ArrayList<>(records);
        all.addAll(others);
        return new Lineage(all);
    }

    /** Returns the records that precede no other record. */
    public List<ClusterRecord> listLatest() {
        return records.stream()
                .filter(record ->
                        records.stream().noneMatch(other -> other.predecessors().contains(record.run())))
                .toList();
    }

    /**
     * Returns whether a run has replaced the cluster with this ID, and no later run has made that ID current again. This
     * is for data without members, such as a retained directory or a backup.
     */
    public boolean isReplaced(String clusterId) {
        for (var record : records) {
            if (record.replaces().contains(clusterId)
                    && records.stream()
                            .noneMatch(later -> later.cluster().equals(clusterId)
                                    && listWithPredecessors(later).contains(record))) {
                return true;
            }
        }
        return false;
    }

    /**
     * Returns whether the records are about the cluster of the given members. A controller and a store also have the records
     * of other clusters, whose hosts may have the same names.
     */
    public boolean concerns(List<ObservedMember> members) {
        for (var record : records) {
            for (var member : members) {
                if (record.cluster().equals(member.clusterId())
                        || record.replaces().contains(member.clusterId())
                        || record.excluded().stream()
                                .anyMatch(it -> !Collections.disjoint(it.peerUrls(), member.peerUrls()))) {
                    return true;
                }
            }
        }
        return false;
    }

    /**
     * Returns whether the operator has chosen another side instead of this one, and that side was not restored in its
     * place. The earlier backups of such a side are no past of the current cluster.
     *
     * @param earlier the records that existed when the side was observed, whose choices do not count
     */
    public boolean isRejectedSince(ClusterSide side, Lineage earlier) {
        return records.stream()
                .anyMatch(choice -> choice.restore().isEmpty()
                        && !earlier.records.contains(choice)
                        && choice.namesAsReplaced(side)
                        && findReplacement(new ClusterSide(choice.cluster(), List.of()), side)
                                .isPresent()
                        && records.stream()
                                .noneMatch(other -> other.restore().isPresent()
                                        && other.cluster().equals(choice.cluster())
                                        && other.namesAsReplaced(side)));
    }

    /** Returns whether a choice has set a member apart from the cluster whose ID it has. Its files alone do not show that. */
    boolean hasDiscarded(ObservedMember member) {
        var alone = new ClusterSide(member.clusterId(), List.of(member));
        return records.stream()
                .anyMatch(record -> record.cluster().equals(member.clusterId()) && record.namesAsReplaced(alone));
    }

    /** Returns the record by which one side has replaced another, unless the records contradict each other. */
    Optional<ClusterRecord> findReplacement(ClusterSide successor, ClusterSide replaced) {
        var claims = listClaims(successor, replaced);
        var counterclaims = listClaims(replaced, successor);
        return claims.stream()
                .filter(claim ->
                        listWithPredecessors(claim).containsAll(counterclaims) && !counterclaims.contains(claim))
                .reduce((_, last) -> last);
    }

    /** Returns whether a record or one of its predecessors has excluded the hosts of a side. */
    boolean hasExcluded(ClusterRecord record, ClusterSide side) {
        return listWithPredecessors(record).stream().anyMatch(each -> each.excludesHostsOf(side));
    }

    private List<ClusterRecord> listClaims(ClusterSide successor, ClusterSide replaced) {
        var claims = new ArrayList<ClusterRecord>();
        for (var record : records) {
            if (!record.appoints(successor) || record.appoints(replaced)) {
                continue;
            }
            var known = listWithPredecessors(record);
            // Without IDs, the record cannot tell the cluster that it has excluded from a later recovery on those
            // hosts.
            boolean mayBeLater = records.stream().anyMatch(other -> other.appoints(replaced) && !known.contains(other));
            if (known.stream()
                    .anyMatch(each ->
                            each.namesAsReplaced(replaced) || (!mayBeLater && each.excludesWithoutIds(replaced)))) {
                claims.add(record);
            }
        }
        return claims;
    }

    private Set<ClusterRecord> listWithPredecessors(ClusterRecord record) {
        var found = new LinkedHashSet<ClusterRecord>();
        addWithPredecessors(record, found);
        return found;
    }

    private void addWithPredecessors(ClusterRecord record, Set<ClusterRecord> found) {
        if (found.add(record)) {
            for (var other : records) {
                if (record.predecessors().contains(other.run())) {
                    addWithPredecessors(other, found);
                }
            }
        }
    }
}
