package dev.runbook.etcd.cluster.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.api.facts.SystemdUnitFacts;
import dev.runbook.api.step.StepPlan.FileDiff;
import dev.runbook.engine.runtime.facts.FileFacts;
import dev.runbook.etcd.cluster.facts.FactEdits;
import dev.runbook.etcd.cluster.facts.HostFacts;
import dev.runbook.etcd.cluster.facts.MemberConfigSource;
import dev.runbook.etcd.cluster.facts.SampleFacts;
import dev.runbook.etcd.cluster.testing.SamplePlans;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that an environment file under /run is not edited, because another program generates it. */
class GeneratedEnvironmentFileTest {
    private static final String GENERATED = "/run/metadata/etcd";
    private static final String DROP_INS = "/etc/systemd/system/etcd.service.d/";

    @TempDir
    private Path directory;

    private static HostFacts withGeneratedFile(HostFacts host) {
        if (host.member().isEmpty()) {
            return host;
        }
        var source = (MemberConfigSource.SystemdUnitSource) host.member().get().source();
        var file = source.environmentFiles().getFirst();
        var unit = Optional.ofNullable(host.units().get(source.unit())).orElseThrow();
        var properties = new HashMap<>(unit.properties());
        properties.put("EnvironmentFiles", GENERATED + " (ignore_errors=no)");
        var moved = new MemberConfigSource.SystemdUnitSource(
                source.unit(), List.of(new FileFacts(GENERATED, file.text(), file.attributes())), Optional.empty());
        return FactEdits.withSource(moved)
                .andThen(FactEdits.withUnit(new SystemdUnitFacts(unit.unit(), properties, unit.dropInFolderExists())))
                .apply(host);
    }

    private List<FileDiff> planEdits(String... flags) throws IOException {
        var steps = new StringBuilder("- {hosts: etcd, stop-etcd: }\n");
        for (var flag : flags) {
            steps.append("- {hosts: etcd, patch-manifest: {flags: {")
                    .append(flag)
                    .append("}}}\n");
        }
        var facts = FactEdits.editAllHosts(SampleFacts.external(), GeneratedEnvironmentFileTest::withGeneratedFile);
        return new SamplePlans(directory, facts)
                .requirePlan(steps.toString()).steps().stream()
                        .skip(1)
                        .flatMap(step -> Optional.ofNullable(step.hosts().get("etcd1")).stream())
                        .flatMap(host -> host.diffs().stream())
                        .toList();
    }

    @Test
    void addsNewFlagToDropIn() throws IOException {
        assertThat(planEdits("max-wals: '7'")).singleElement().satisfies(edit -> {
            assertThat(edit.path()).startsWith(DROP_INS);
            assertThat(edit.after()).contains("--max-wals=7");
        });
    }

    @Test
    void overridesGeneratedVariableWithLaterEnvironmentFile() throws IOException {
        var edits = planEdits("name: first", "name: second");

        assertThat(edits).allMatch(edit -> edit.path().startsWith(DROP_INS));
        assertThat(edits)
                .map(FileDiff::after)
                .containsExactly(
                        "ETCD_NAME=first\n",
                        "[Service]\nEnvironmentFile=" + edits.getFirst().path() + "\n",
                        "ETCD_NAME=second\n");
    }
}
