package dev.runbook.steps.stagemanifests;

import dev.runbook.etcd.config.ConfigProblem;
import dev.runbook.etcd.config.MemberConfig;
import dev.runbook.etcd.config.PodFields;
import dev.runbook.etcd.config.StaticPodManifest;
import dev.runbook.etcd.config.start.EtcdRelease;
import dev.runbook.facts.ManifestFolder;
import dev.runbook.model.Attributes;
import dev.runbook.model.Problem;
import dev.runbook.model.action.Action;
import dev.runbook.model.action.FileAction;
import dev.runbook.needs.FileFlags;
import dev.runbook.needs.Needs;
import dev.runbook.needs.PodNeeds;
import dev.runbook.needs.StaticPod;
import dev.runbook.step.StepContext;
import dev.runbook.step.StepPlan;
import dev.runbook.steps.shared.Actions;
import dev.runbook.steps.shared.ControlPlaneComponent;
import dev.runbook.steps.shared.ManifestParking;
import dev.runbook.steps.shared.RunFolder;
import dev.runbook.steps.shared.rolling.Images;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** Stages those earlier manifests that differ from the present ones. */
record ManifestStaging(StepContext context, ManifestFolder folder) {
    private static final Map<String, Object> SAME_ETCD = Map.of("etcd_image", "", "etcd_version", "");

    private static final Set<String> CHECKED =
            Set.of("quota-backend-bytes", "encryption-provider-config", "etcd-servers");

    static StepPlan nothing(String why) {
        return new StepPlan.Planned(List.of(), SAME_ETCD, List.of(why), List.of(), List.of(), false);
    }

    /**
     * Plans the staging.
     *
     * @param earlier the text of each manifest, by pod name
     * @param sourceWarning a warning about where the manifests come from
     */
    StepPlan plan(Map<String, String> earlier, String source, Optional<Problem> sourceWarning) {
        var other = new LinkedHashMap<>(earlier);
        folder.byComponent().forEach((pod, present) -> other.remove(pod, present.text()));
        if (other.isEmpty()) {
            return nothing("the manifests are those of " + source + " already");
        }
        try {
            var etcd = other.get(ControlPlaneComponent.ETCD);
            return new StepPlan.Planned(
                    actions(other),
                    etcd == null ? SAME_ETCD : releaseOf(etcd),
                    List.of("from " + source + ": " + String.join(", ", other.keySet())),
                    List.of(),
                    Stream.concat(sourceWarning.stream(), warnings(other).stream())
                            .toList(),
                    false);
        } catch (ConfigProblem e) {
            return StepPlan.Refused.because(Problem.on(
                    context.host(),
                    "other-manifest",
                    "a manifest in " + source + " does not fit this host: " + e.getMessage(),
                    "use a later backup, or return with etcd alone: -e version=RELEASE"));
        }
    }

    private List<Action> actions(Map<String, String> manifests) throws ConfigProblem {
        var actions = new Actions(context.state());
        var needs = new Needs();
        var parking = new ManifestParking(context, folder, Duration.ZERO);
        for (var each : manifests.entrySet()) {
            var pod = each.getKey();
            if (StaticPod.read(each.getValue())
                    .flatMap(found -> found.containerOf(pod))
                    .isEmpty()) {
                throw new ConfigProblem(folder.fileName(pod) + " is no pod with " + pod);
            }
            PodNeeds.add(needs, pod, each.getValue(), Optional.empty());
            var staged = parking.staged(pod);
            RunFolder.ensure(actions, RunFolder.parent(staged));
            actions.add(
                    new FileAction.CreateFile(staged, each.getValue(), Attributes.PRIVATE_FILE, staged + ".unused"));
        }
        Images.pull(context, actions, needs.all());
        return actions.list();
    }

    /** The data is restored for the member as it is now: on another folder etcd would begin an empty cluster. */
    private Map<String, Object> releaseOf(String manifest) throws ConfigProblem {
        var then = member(manifest);
        var now =
                member(folder.manifest(ControlPlaneComponent.ETCD).orElseThrow().text());
        if (!identity(then).equals(identity(now))) {
            throw new ConfigProblem("its member is " + identity(then) + ", and the present one " + identity(now));
        }
        if (then.image().equals(now.image())) {
            return SAME_ETCD;
        }
        var image = then.image().orElse("");
        var release = EtcdRelease.ofImage(image)
                .filter(found -> found.patch() >= 0)
                .orElseThrow(() -> new ConfigProblem("the tag of " + image + " names no release of etcd"));
        return Map.of("etcd_image", image, "etcd_version", release.toString());
    }

    private MemberConfig member(String manifest) throws ConfigProblem {
        var node = new PodFields(Optional.of(context.host()), Optional.of("127.0.0.1"));
        return MemberConfig.fromManifest(
                folder.fileName(ControlPlaneComponent.ETCD), StaticPodManifest.parse(manifest, node));
    }

    private static String identity(MemberConfig member) {
        return member.name() + " at " + String.join(",", member.initialAdvertisePeerUrls()) + " on " + member.dataDir()
                + member.walDir().map(log -> " and " + log).orElse("");
    }

    private List<Problem> warnings(Map<String, String> manifests) {
        var warnings = new ArrayList<Problem>();
        manifests.forEach((pod, text) -> {
            var changed = new ArrayList<>(EarlierManifests.needs(
                            pod, folder.manifest(pod).orElseThrow().text())
                    .flagsOf(pod));
            changed.removeAll(EarlierManifests.needs(pod, text).flagsOf(pod));
            changed.stream()
                    .map(FileFlags.Flag::name)
                    .filter(CHECKED::contains)
                    .forEach(flag -> warnings.add(Problem.on(
                                    context.host(),
                                    "other-manifest",
                                    "the earlier manifest of " + pod + " lacks the present --" + flag
                                            + ", with which the pre-flight checks passed",
                                    "see its difference below, and be sure that the snapshot is of that manifest's"
                                            + " time")
                            .asWarning()));
        });
        Optional.ofNullable(manifests.get(ControlPlaneComponent.API_SERVER))
                .flatMap(manifest ->
                        KubeletSkew.check(manifest, context.cluster().forSteps().versions()))
                .ifPresent(warnings::add);
        return warnings;
    }
}
