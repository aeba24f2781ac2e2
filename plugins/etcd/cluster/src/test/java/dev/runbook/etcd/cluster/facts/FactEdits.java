package dev.runbook.etcd.cluster.facts;

import dev.runbook.api.facts.SystemdUnitFacts;
import dev.runbook.api.model.HostQueryResult;
import dev.runbook.api.model.PathAttributes;
import dev.runbook.api.model.Problem;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/** Test helpers that each change one fact of a healthy cluster. */
public final class FactEdits {
    private FactEdits() {}

    /** Returns the facts after the operator has chosen the side of a host, and that host has recorded the choice. */
    public static ClusterFacts recordChoice(ClusterFacts facts, String survivor) {
        var chosen = facts.withOnDemandFacts(facts.forSteps().withHistory(HistoryFacts.NONE.withSurvivor(survivor)));
        var records = chosen.findCurrent().recordAnswer("choice").records();
        return facts.withHost(facts.of(survivor).withLineage(new MemberLineage(records, Optional.empty(), false)));
    }

    public static ClusterFacts editAllHosts(ClusterFacts facts, UnaryOperator<HostFacts> edit) {
        var hosts = new LinkedHashMap<String, HostFacts>();
        facts.hosts().forEach((name, host) -> hosts.put(name, edit.apply(host)));
        return new ClusterFacts(hosts, facts.groups());
    }

    public static ClusterFacts editHost(ClusterFacts facts, String name, UnaryOperator<HostFacts> edit) {
        return editAllHosts(facts, host -> host.host().equals(name) ? edit.apply(host) : host);
    }

    public static UnaryOperator<HostFacts> editMember(UnaryOperator<MemberFacts> edit) {
        return host -> copy(host, Map.of("member", host.member().map(edit)));
    }

    public static UnaryOperator<HostFacts> withoutMember() {
        return host -> copy(host, Map.of("member", Optional.empty()));
    }

    public static UnaryOperator<HostFacts> editData(UnaryOperator<DataDirectoryFacts> edit) {
        return editMember(member -> copy(member, Map.of("data", edit.apply(member.data()))));
    }

    public static UnaryOperator<HostFacts> withWalDir(DataDirectoryFacts wal) {
        return editMember(member -> copy(member, Map.of("walDir", Optional.of(wal))));
    }

    public static UnaryOperator<HostFacts> editLiveStatus(
            UnaryOperator<MemberStatusResult.ReachableMemberStatus> edit) {
        return editMember(member -> member.live() instanceof MemberStatusResult.ReachableMemberStatus answers
                ? copy(member, Map.of("live", edit.apply(answers)))
                : member);
    }

    /** Returns an edit that marks the member as down. */
    public static UnaryOperator<HostFacts> withUnreachableMember() {
        return host -> withUnreachableMember("connection refused", MemberUnreachableReason.NOTHING_LISTENS)
                .apply(copy(
                        host,
                        Map.of(
                                "containers",
                                host.containers().stream()
                                        .filter(container -> !container.name().equals("etcd"))
                                        .toList(),
                                "units",
                                withUnitStopped(host.units(), "etcd.service"))));
    }

    private static Map<String, SystemdUnitFacts> withUnitStopped(Map<String, SystemdUnitFacts> units, String unit) {
        var all = new HashMap<>(units);
        all.computeIfPresent(unit, (_, facts) -> {
            var properties = new HashMap<>(facts.properties());
            properties.put("ActiveState", "inactive");
            return copy(facts, Map.of("properties", properties));
        });
        return all;
    }

    /** Returns an edit that marks the member as running but unreachable. */
    public static UnaryOperator<HostFacts> withUnreachableMember(String reason, MemberUnreachableReason kind) {
        return editMember(
                member -> copy(member, Map.of("live", new MemberStatusResult.UnreachableMemberStatus(reason, kind))));
    }

    public static UnaryOperator<HostFacts> withFlag(String name, String value) {
        return editMember(member -> {
            var flags = new HashMap<>(member.flags());
            flags.put(name, value);
            return copy(member, Map.of("flags", flags));
        });
    }

    public static UnaryOperator<HostFacts> withSource(MemberConfigSource source) {
        return editMember(member -> copy(member, Map.of("source", source)));
    }

    public static UnaryOperator<HostFacts> withImage(String image) {
        return editMember(member -> copy(member, Map.of("image", Optional.of(image))));
    }

    public static UnaryOperator<HostFacts> withTool(String name, String version) {
        return host -> {
            var tools = new HashMap<>(host.tools());
            tools.put(name, new HostQueryResult.ToolInfo("/usr/bin/" + name, version));
            return copy(host, Map.of("tools", tools));
        };
    }

    public static UnaryOperator<HostFacts> withoutTool(String name) {
        return host -> {
            var tools = new HashMap<>(host.tools());
            tools.remove(name);
            return copy(host, Map.of("tools", tools));
        };
    }

    public static UnaryOperator<HostFacts> withUnit(SystemdUnitFacts unit) {
        return host -> {
            var units = new HashMap<>(host.units());
            units.put(unit.unit(), unit);
            return copy(host, Map.of("units", units));
        };
    }

    public static UnaryOperator<HostFacts> withClockSkew(Duration skew) {
        return host -> copy(host, Map.of("clockSkew", skew));
    }

    public static UnaryOperator<HostFacts> withCertificate(CertificateFacts certificate) {
        return host -> copy(host, Map.of("certificates", List.of(certificate)));
    }

    public static UnaryOperator<HostFacts> withUser(String name, int uid) {
        return host -> copy(
                host, Map.of("identity", new HostQueryResult.NodeIdentity(name, uid, host.host(), SampleFacts.NOW)));
    }

    public static UnaryOperator<HostFacts> withProblem(String code) {
        return host -> host.withProblems(List.of(Problem.onHost(host.host(), code, "it is wrong", "correct it")));
    }

    /** Returns an edit that renames the manifest file of a component. */
    public static UnaryOperator<HostFacts> withRenamedManifest(String component, String name) {
        return host -> copy(
                host,
                Map.of(
                        "manifests",
                        host.manifests()
                                .map(directory -> new ManifestDirectory(
                                        directory.path(),
                                        directory.manifests().stream()
                                                .map(file -> file.path().endsWith("/" + component + ".yaml")
                                                        ? copy(file, Map.of("path", directory.path() + "/" + name))
                                                        : file)
                                                .toList(),
                                        directory.otherFiles(),
                                        Optional.of(Map.of(component, name))))));
    }

    /** Returns an edit that replaces a string in every manifest that contains it. */
    public static UnaryOperator<HostFacts> replaceInManifests(String text, String replacement) {
        return host -> copy(
                host,
                Map.of(
                        "manifests",
                        host.manifests()
                                .map(directory -> new ManifestDirectory(
                                        directory.path(),
                                        directory.manifests().stream()
                                                .map(file -> copy(
                                                        file,
                                                        Map.of(
                                                                "text",
                                                                file.text().replace(text, replacement))))
                                                .toList(),
                                        directory.otherFiles(),
                                        Optional.empty()))));
    }

    /** Returns an edit that adds a running container. */
    public static UnaryOperator<HostFacts> withContainer(String name, String pod) {
        return host -> copy(
                host,
                Map.of(
                        "containers",
                        Stream.concat(
                                        host.containers().stream(),
                                        Stream.of(new HostQueryResult.ContainerInfo(
                                                "0123", name, pod, "example.org/etcd:3")))
                                .toList()));
    }

    /** Marks a data directory as a mount point, which cannot be renamed. */
    public static DataDirectoryFacts asMountPoint(DataDirectoryFacts data) {
        return copy(data, Map.of("mountPoint", true));
    }

    /** Marks a data directory as missing. */
    public static DataDirectoryFacts asMissing(DataDirectoryFacts data) {
        return new DataDirectoryFacts(
                data.path(),
                false,
                new PathAttributes("0700", 0, 0),
                false,
                Optional.empty(),
                0,
                0,
                data.freeBytes(),
                false,
                Optional.empty(),
                data.missingMount(),
                data.memoryFileSystem(),
                Optional.empty(),
                Optional.empty());
    }

    /** Copies a record, replacing the components with the given names. */
    public static <R extends Record> R copy(R record, Map<String, ?> changes) {
        try {
            var components = record.getClass().getRecordComponents();
            var types = new Class<?>[components.length];
            var values = new Object[components.length];
            for (int index = 0; index < components.length; index++) {
                types[index] = components[index].getType();
                var name = components[index].getName();
                values[index] = changes.containsKey(name)
                        ? changes.get(name)
                        : components[index].getAccessor().invoke(record);
            }
            @SuppressWarnings("unchecked") // the constructor of the record's own class
            var copy = (R) record.getClass().getDeclaredConstructor(types).newInstance(values);
            return copy;
        } catch (ReflectiveOperationException e) {
            throw new IllegalArgumentException(e);
        }
    }
}
