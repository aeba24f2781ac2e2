package dev.runbook.etcd.cluster.lifecycle;

import static dev.runbook.etcd.cluster.facts.FactEdits.editAllHosts;
import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.api.facts.SystemdUnitFacts;
import dev.runbook.api.model.PathAttributes;
import dev.runbook.engine.formats.text.OutputStyle;
import dev.runbook.engine.runtime.facts.FileFacts;
import dev.runbook.engine.runtime.text.PlanFormatter;
import dev.runbook.etcd.cluster.facts.ClusterFacts;
import dev.runbook.etcd.cluster.facts.FactEdits;
import dev.runbook.etcd.cluster.facts.HostFacts;
import dev.runbook.etcd.cluster.facts.MemberConfigSource;
import dev.runbook.etcd.cluster.facts.SampleFacts;
import dev.runbook.etcd.cluster.testing.SamplePlans;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests that writing a member list removes the discovery setting, because etcd does not start with both. */
class DiscoveryTest {
    private static final String SET_INITIAL_CLUSTER =
            "- {hosts: etcd, patch-manifest: {flags: {initial-cluster: \"a=https://a:2380\"}}}";

    @TempDir
    private Path directory;

    /**
     * A test case, consisting of the location of the etcd discovery setting and the lines that the plan's diff must
     * contain.
     */
    record SettingLocation(String name, ClusterFacts facts, String before, String after) {
        @Override
        public String toString() {
            return name;
        }
    }

    static Stream<SettingLocation> places() {
        return Stream.of(
                new SettingLocation(
                        "environment file",
                        factsWithUnit("", "ETCD_DISCOVERY_SRV=example.org\n"),
                        "-ETCD_DISCOVERY_SRV=example.org",
                        "+ETCD_DISCOVERY_SRV="),
                new SettingLocation(
                        "ExecStart",
                        factsWithUnit(" --discovery-endpoints https://d:2379 --discovery-token=t --name=x"),
                        "+ExecStart=",
                        "+ExecStart=/usr/bin/etcd --name=x --initial-cluster=a=https://a:2380"),
                new SettingLocation(
                        "config file",
                        factsWithConfigFile("discovery: https://discovery.example.org/1\n"),
                        "-discovery: https://discovery.example.org/1",
                        "+discovery: ''"),
                new SettingLocation(
                        "manifest's flag",
                        factsWithManifestEdit(
                                "    - --initial-cluster=", "    - --discovery-srv=example.org\n    - --log-level="),
                        "-    - --discovery-srv=example.org",
                        "+    - --initial-cluster=a=https://a:2380"),
                new SettingLocation(
                        "manifest's variable",
                        factsWithManifestEdit(
                                "    image: registry.k8s.io/etcd",
                                "    env:\n    - name: ETCD_DISCOVERY_SRV\n      value: example.org\n"
                                        + "    image: registry.k8s.io/etcd"),
                        "-      value: example.org",
                        "+      value: ''"));
    }

    @ParameterizedTest
    @MethodSource("places")
    void replacesDiscoverySettingWithMemberList(SettingLocation location) throws IOException {
        var plan = SamplePlans.requirePlan(new SamplePlans(directory, location.facts()).planSteps(SET_INITIAL_CLUSTER));
        assertThat(new PlanFormatter(OutputStyle.PLAIN).renderSteps(plan))
                .extracting(String::strip)
                .contains(location.before(), location.after());
    }

    /** In an etcd configuration file, the discovery setting is a nested YAML mapping, which runbook cannot edit. */
    @Test
    void reportsErrorWhenDiscoveryConfigSectionCannotBeEdited() throws IOException {
        var facts = factsWithConfigFile("discovery-config:\n  token: t\n  client:\n    endpoints: [https://d:2379]\n");
        assertThat(new SamplePlans(directory, facts)
                        .planSteps(SET_INITIAL_CLUSTER)
                        .toString())
                .contains("cannot-edit", "would fail to start with both --initial-cluster and --discovery-endpoints");
    }

    private static ClusterFacts factsWithManifestEdit(String text, String replacement) {
        return editAllHosts(SampleFacts.stacked(), FactEdits.replaceInManifests(text, replacement));
    }

    private static ClusterFacts factsWithConfigFile(String text) {
        var file = new FileFacts("/etc/etcd/etcd.yml", "name: x\n" + text, new PathAttributes("0640", 0, 104));
        return factsWithMemberSource(
                new MemberConfigSource.SystemdUnitSource("etcd.service", List.of(), Optional.of(file)), "");
    }

    private static ClusterFacts factsWithUnit(String flags, String... variables) {
        var files = Stream.of(variables)
                .map(text -> new FileFacts("/etc/default/etcd", text, new PathAttributes("0644", 0, 0)))
                .toList();
        return factsWithMemberSource(
                new MemberConfigSource.SystemdUnitSource("etcd.service", files, Optional.empty()), flags);
    }

    private static ClusterFacts factsWithMemberSource(MemberConfigSource.SystemdUnitSource source, String flags) {
        var unit = new SystemdUnitFacts(
                "etcd.service",
                Map.of(
                        "LoadState",
                        "loaded",
                        "ExecStart",
                        "{ path=/usr/bin/etcd ; argv[]=/usr/bin/etcd" + flags
                                + " ; ignore_errors=no ; start_time=[n/a] ; }",
                        "EnvironmentFiles",
                        source.environmentFiles().isEmpty() ? "" : "/etc/default/etcd (ignore_errors=yes)"),
                true);
        return editAllHosts(
                SampleFacts.external(),
                (HostFacts host) -> host.member().isEmpty()
                        ? host
                        : FactEdits.withSource(source)
                                .apply(FactEdits.withUnit(unit).apply(host)));
    }
}
