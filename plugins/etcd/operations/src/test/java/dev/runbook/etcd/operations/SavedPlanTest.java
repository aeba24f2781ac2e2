package dev.runbook.etcd.operations;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.GoldenFiles;
import dev.runbook.RecordArbitraries;
import dev.runbook.api.model.Problem;
import dev.runbook.api.step.ControllerFileAccess;
import dev.runbook.engine.language.catalog.Catalog;
import dev.runbook.engine.runtime.journal.RunEvent;
import dev.runbook.engine.runtime.plan.HostPlan;
import dev.runbook.engine.runtime.plan.Plan;
import dev.runbook.engine.runtime.plan.PlannedStep;
import dev.runbook.engine.runtime.planfile.SavedPlan;
import dev.runbook.engine.runtime.planfile.SavedPlanFile;
import dev.runbook.engine.runtime.planfile.StalePlanCheck;
import dev.runbook.engine.transport.LocalFileReader;
import dev.runbook.etcd.cluster.facts.ClusterFacts;
import dev.runbook.etcd.cluster.facts.FactEdits;
import dev.runbook.etcd.cluster.facts.HostFacts;
import dev.runbook.etcd.cluster.facts.MemberUnreachableReason;
import dev.runbook.etcd.cluster.facts.SampleFacts;
import dev.runbook.etcd.cluster.testing.SamplePlans;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.Combinators;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;
import net.jqwik.api.constraints.IntRange;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SavedPlanTest {
    private static final RunEvent.RunInvocation CALL = new RunEvent.RunInvocation(
            "/ops/restore.yml", List.of("/ops/inventory.yml"), Map.of("snapshot", "/backups/etcd.db"), "/artifacts");
    private static final SortedMap<String, String> INVENTORY =
            new TreeMap<>(Map.of("etcd1", "one", "etcd2", "two", "etcd3", "three", "cp1", "four"));

    @TempDir
    private Path directory;

    private static SavedPlan read(String text) {
        return switch (SavedPlanFile.read(Catalog.installed(), "plan.json", text)) {
            case SavedPlanFile.ParseResult.ParsedPlan(var saved) -> saved;
            case SavedPlanFile.ParseResult.ParseFailure(var problem) -> throw new AssertionError(problem.summary());
        };
    }

    private static String readExpectingRejection(String text) {
        return switch (SavedPlanFile.read(Catalog.installed(), "plan.json", text)) {
            case SavedPlanFile.ParseResult.ParsedPlan _ -> throw new AssertionError("it was read");
            case SavedPlanFile.ParseResult.ParseFailure(var problem) -> problem.summary();
        };
    }

    private Plan smallPlan() throws IOException {
        return new SamplePlans(directory, SampleFacts.external()).requirePlan("""
            - name: Write
              hosts: etcd1
              copy: {content: "ETCD_X=1\n", dest: /etc/default/extra}
            - hosts: etcd1:etcd2
              command: {argv: [touch, /tmp/x], undo: [rm, /tmp/x]}
              on_failure: stop
            - commit:
            """);
    }

    @Property(tries = 100)
    void readsBackSamePlanThatWasSaved(@ForAll("plans") Plan plan) {
        var saved = SavedPlan.of(Catalog.installed(), plan, CALL, INVENTORY, List.of("deletes 3 objects"));
        var text = SavedPlanFile.write(Catalog.installed(), saved);
        assertThat(SavedPlanFile.isSavedPlan(text)).isTrue();
        assertThat(read(text)).isEqualTo(saved);
        assertThat(saved.plan().steps()).isEqualTo(plan.steps());
        assertThat(saved.plan().hosts()).containsExactlyElementsOf(plan.hosts());
    }

    @Provide
    Arbitrary<Plan> plans() {
        var onHosts = RecordArbitraries.of(HostPlan.class).list().ofMaxSize(2);
        var hosts = RecordArbitraries.of(HostFacts.class).list().ofMaxSize(2);
        var warnings = RecordArbitraries.of(Problem.class).list().ofMaxSize(2);
        return Combinators.combine(onHosts.list().ofMaxSize(3), hosts, warnings).as(SavedPlanTest::buildPlan);
    }

    private static Plan buildPlan(List<List<HostPlan>> onHosts, List<HostFacts> hosts, List<Problem> warnings) {
        var steps = new java.util.ArrayList<PlannedStep>();
        for (var each : onHosts) {
            var byHost = new LinkedHashMap<String, HostPlan>();
            each.forEach(planned -> byHost.put("host" + byHost.size(), planned));
            int index = steps.size();
            steps.add(new PlannedStep(
                    index, "Step " + index, "command", Set.of(), byHost, index % 2 == 0, index % 3 == 0));
        }
        var facts = new LinkedHashMap<String, HostFacts>();
        hosts.forEach(host -> facts.put(host.host(), host));
        return new Plan(SamplePlans.RUN, "Any", steps, new ClusterFacts(facts, Map.of()).toFacts(), warnings);
    }

    /** Without these hosts, the run would not check that their members are still down. */
    @Test
    void keepsUnreachableHosts() throws IOException {
        var small = smallPlan();
        var skipped = Problem.onHost("etcd4", "declared-unreachable", "skipping this host", "")
                .asWarning();
        var plan = new Plan(
                small.run(),
                small.runbook(),
                small.steps(),
                small.facts().withUnreachableHosts(Set.of("etcd4")),
                List.of(skipped));
        var saved = SavedPlan.of(Catalog.installed(), plan, CALL, INVENTORY, List.of());

        assertThat(saved.plan().facts().unreachable()).containsExactly("etcd4");
        assertThat(read(SavedPlanFile.write(Catalog.installed(), saved))).isEqualTo(saved);
    }

    /** A later version may apply a saved plan, so any change to this output requires a new format version. */
    @Test
    void keepsPlanFileFormatStable() throws IOException {
        GoldenFiles.assertMatches(
                "planfile/plan.json",
                SavedPlanFile.write(
                        Catalog.installed(),
                        SavedPlan.of(Catalog.installed(), smallPlan(), CALL, INVENTORY, List.of())));
    }

    /**
     * A saved plan's actions are executed exactly as stored, so a plan file that was edited, truncated or repaired must
     * be rejected.
     */
    @Test
    void rejectsEditedOrTruncatedPlanFile() throws IOException {
        var text = SavedPlanFile.write(
                Catalog.installed(), SavedPlan.of(Catalog.installed(), smallPlan(), CALL, INVENTORY, List.of()));
        assertThat(readExpectingRejection(text.replace("/etc/default/extra", "/etc/default/evil")))
                .contains("modified after it was saved");
        assertThat(readExpectingRejection(text.substring(0, text.length() / 2))).contains("truncated");
        assertThat(readExpectingRejection("{\"type\": \"facts\"}")).contains("not a saved plan");
        assertThat(readExpectingRejection(text + "{}")).contains("corrupt");
        // Changes to whitespace do not count as modifications of the plan file.
        assertThat(read(text.replace("\n", "\n\n \t"))).isEqualTo(read(text));
    }

    /**
     * Type and field names have changed since format version 1, so plans in that format cannot be interpreted reliably.
     */
    @Test
    void rejectsUnsupportedFormatVersionWithReason() throws IOException {
        var text = SavedPlanFile.write(
                Catalog.installed(), SavedPlan.of(Catalog.installed(), smallPlan(), CALL, INVENTORY, List.of()));
        var read = SavedPlanFile.read(
                Catalog.installed(), "plan.json", text.replace("\"version\" : 6", "\"version\" : 1"));
        assertThat(read).isInstanceOfSatisfying(SavedPlanFile.ParseResult.ParseFailure.class, bad -> {
            assertThat(bad.problem().summary())
                    .isEqualTo("plan.json was saved by a different version of runbook (format 1; this version supports"
                            + " format 6)");
            assertThat(bad.problem().next())
                    .isEqualTo("create a new plan with `runbook plan RUNBOOK -i INVENTORY -o FILE`");
        });
        assertThat(readExpectingRejection(text.replace("\"version\" : 6", "\"version\" : 7")))
                .contains("format 7; this version supports format 6");
        assertThat(readExpectingRejection(text.replace("\"version\" : 6,", "")))
                .contains("no format version; this version supports format 6");
    }

    @Property(tries = 300)
    void reportsCorruptPlanFileAsErrorInsteadOfCrashing(
            @ForAll @IntRange(max = 100_000) int at, @ForAll char character, @ForAll boolean cut) {
        var text = INTACT_TEXT;
        int position = at % text.length();
        var damaged = cut
                ? text.substring(0, position)
                : text.substring(0, position) + character + text.substring(position + 1);
        var same = damaged.replaceAll("\\s", "").equals(text.replaceAll("\\s", ""));
        if (!same) {
            assertThat(readExpectingRejection(damaged)).startsWith("plan.json ");
        }
    }

    private static final String INTACT_TEXT = SavedPlanFile.write(
            Catalog.installed(),
            SavedPlan.of(
                    Catalog.installed(),
                    buildPlan(
                            List.of(List.of(new HostPlan(List.of(), List.of("a note"), List.of()))),
                            List.of(),
                            List.of()),
                    CALL,
                    INVENTORY,
                    List.of()));

    @Test
    void omitsSecretsFromSavedFacts() throws IOException {
        var facts = FactEdits.editHost(
                SampleFacts.external(),
                "etcd1",
                host -> FactEdits.copy(
                        host,
                        Map.of(
                                "units",
                                Map.of(
                                        "etcd.service",
                                        new dev.runbook.api.facts.SystemdUnitFacts(
                                                "etcd.service",
                                                Map.of("Environment", "ETCD_PASSWORD=hunter2"),
                                                false)))));
        var planned = new SamplePlans(directory, facts).requirePlan("- commit:\n");
        assertThat(SavedPlanFile.write(
                        Catalog.installed(), SavedPlan.of(Catalog.installed(), planned, CALL, INVENTORY, List.of())))
                .doesNotContain("hunter2");
        // A saved plan stores checksums of the host facts to detect changes. The checksums are computed before secrets
        // are masked.
        var saved = SavedPlan.of(Catalog.installed(), planned, CALL, INVENTORY, List.of());
        assertThat(new StalePlanCheck(Catalog.installed())
                        .findChanges(saved.plan(), saved.fingerprints(), facts.toFacts()))
                .isEmpty();
    }

    @Test
    void rejectsPlanWhenLocalFilesChanged() throws IOException {
        var plans = new SamplePlans(directory, SampleFacts.external());
        var plan = SamplePlans.requirePlan(plans.planBundled("restore.yml", plans.snapshotInput()));
        var saved = read(SavedPlanFile.write(
                Catalog.installed(), SavedPlan.of(Catalog.installed(), plan, CALL, INVENTORY, List.of())));
        assertThat(saved.findChangedFiles(Catalog.installed(), new LocalFileReader()))
                .isEmpty();
        assertThat(saved.findChangedFiles(
                        Catalog.installed(), _ -> Optional.of(new ControllerFileAccess.LocalFile(1, "another"))))
                .extracting(Problem::summary)
                .satisfiesExactly(
                        sent -> assertThat(sent).contains(".db has changed since"),
                        written -> assertThat(written).contains("snapshot.db was created after the plan was made"));
        assertThat(saved.findChangedFiles(Catalog.installed(), _ -> Optional.empty()))
                .singleElement()
                .satisfies(problem -> assertThat(problem.summary()).contains(".db does not exist"));
    }

    /** A saved plan treats a host whose address has changed as a different host, even if its name is the same. */
    @Test
    void rejectsPlanWhenInventoryChanged() throws IOException {
        var saved = read(SavedPlanFile.write(
                Catalog.installed(), SavedPlan.of(Catalog.installed(), smallPlan(), CALL, INVENTORY, List.of())));
        assertThat(saved.findInventoryChanges(INVENTORY)).isEmpty();
        var now = new TreeMap<>(INVENTORY);
        now.put("etcd2", "another");
        now.put("cp1", "another, but not of the plan");
        assertThat(saved.findInventoryChanges(now))
                .singleElement()
                .satisfies(problem -> assertThat(problem.summary())
                        .isEqualTo("the inventory entry for etcd2 has changed since the plan was made"));
    }

    /** The live revision may advance after planning, but not past the first revision of the restored data. */
    @Test
    void rejectsPlanWhenLiveRevisionExceedsRestoredRevision() throws IOException {
        var plans = new SamplePlans(directory, SampleFacts.external());
        var plan = SamplePlans.requirePlan(plans.planBundled("restore.yml", plans.snapshotInput()));
        var before = new StalePlanCheck(Catalog.installed()).computeFingerprints(plan.facts());
        assertThat(new StalePlanCheck(Catalog.installed())
                        .findChanges(
                                plan,
                                before,
                                withRevision(SampleFacts.external(), 900_000).toFacts()))
                .isEmpty();
        assertThat(new StalePlanCheck(Catalog.installed())
                        .findChanges(
                                plan,
                                before,
                                withRevision(SampleFacts.external(), 2_000_000).toFacts()))
                .hasSize(3)
                .allSatisfy(change -> assertThat(change.description()).contains("advanced to revision 2000000"));
    }

    @Test
    void reportsMissingAnswerInsteadOfChangedFact() throws IOException {
        var healthy = SampleFacts.external();
        var slowMember = FactEdits.editHost(
                healthy, "etcd2", FactEdits.withUnreachableMember("timed out", MemberUnreachableReason.TIMED_OUT));
        var withoutUnit = FactEdits.editHost(healthy, "etcd2", host -> FactEdits.copy(host, Map.of("units", Map.of())));
        var slowSystemd = FactEdits.editHost(withoutUnit, "etcd2", FactEdits.withProblem("systemd-not-responding"));

        assertThat(listChanges(healthy, withoutUnit)).containsExactly("etcd.service disappeared");
        assertThat(listChanges(healthy, slowSystemd)).containsExactly("systemd has stopped answering in time");
        assertThat(listChanges(healthy, slowMember)).containsExactly("the etcd member has stopped answering in time");
        assertThat(listChanges(slowMember, healthy)).containsExactly("the etcd member has started to answer");
    }

    private List<String> listChanges(ClusterFacts planned, ClusterFacts now) throws IOException {
        var plan = new SamplePlans(Files.createTempDirectory(directory, "plan"), planned).requirePlan("- commit:\n");
        var check = new StalePlanCheck(Catalog.installed());
        return check.findChanges(plan, check.computeFingerprints(plan.facts()), now.toFacts()).stream()
                .map(change -> change.description())
                .toList();
    }

    private static ClusterFacts withRevision(ClusterFacts facts, long revision) {
        return FactEdits.editAllHosts(
                facts, FactEdits.editLiveStatus(answers -> FactEdits.copy(answers, Map.of("revision", revision))));
    }
}
