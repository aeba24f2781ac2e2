package dev.runbook.steps.stagemanifests;

import dev.runbook.facts.FileFacts;
import dev.runbook.facts.FolderFacts;
import dev.runbook.facts.HostFacts;
import dev.runbook.facts.ManifestFolder;
import dev.runbook.model.Problem;
import dev.runbook.step.Doc;
import dev.runbook.step.NamedStepType;
import dev.runbook.step.Output;
import dev.runbook.step.RunIdentity;
import dev.runbook.step.StepContext;
import dev.runbook.step.StepPlan;
import dev.runbook.step.ValueType;
import dev.runbook.steps.shared.HostFileReview;
import dev.runbook.steps.shared.RunFolder;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;

/** Brings earlier manifests of the control plane's static pods to a host, and makes sure that they can start there. */
public final class StageManifests extends NamedStepType<StageManifests.Parameters> {
    private static final String BACKUP = "backup";
    private static final String KUBEADM = "kubeadm";
    private static final String PRESENT = "present";

    /** Fields of the step. */
    public record Parameters(
            @Doc("backup: those of the backup; kubeadm: those that its last upgrade kept on each host; the ID of a run:"
                    + " those that it replaced; present: none.")
            String from,

            @Doc("A backup in a store, with the files of its hosts.")
            Optional<Path> backup,

            @Doc("Codes of problems to accept: unsigned-host-files.")
            List<String> allow) {
        public Parameters {
            if (!List.of(BACKUP, KUBEADM, PRESENT).contains(from) && !RunIdentity.isId(from)) {
                throw new IllegalArgumentException(
                        "manifests are from backup, kubeadm, present or the ID of a run, not from " + from);
            }
        }
    }

    public StageManifests() {
        super(
                "stage-manifests",
                Parameters.class,
                "Puts earlier manifests of the control plane beside the present ones, pulls their images, and looks for"
                        + " the files that they name. What runs continues as it is.");
    }

    @Override
    public List<Output> outputs() {
        return List.of(
                new Output("etcd_image", ValueType.STRING, "Image of etcd in them; empty where it is the present one."),
                new Output("etcd_version", ValueType.STRING, "Its release; empty likewise."));
    }

    @Override
    public Optional<String> folder(Parameters parameters, HostFacts host) {
        var from = parameters.from();
        return host.manifests()
                .filter(_ -> !from.equals(BACKUP) && !from.equals(PRESENT))
                .map(folder -> RunFolder.parent(folder.path())
                        + (from.equals(KUBEADM) ? "/tmp/kubeadm-backup-manifests-*" : "/runbook-" + from));
    }

    @Override
    public boolean needsKubeletVersions(Parameters parameters) {
        return !parameters.from().equals(PRESENT);
    }

    @Override
    public StepPlan plan(Parameters parameters, StepContext context) {
        var folder =
                context.facts().manifests().filter(found -> !found.manifests().isEmpty());
        if (folder.isEmpty() || parameters.from().equals(PRESENT)) {
            return ManifestStaging.nothing(folder.isEmpty() ? "no static pods are here" : "the manifests stay");
        }
        var all = new LinkedHashMap<String, EarlierManifests>();
        try {
            for (var host : context.stepHosts()) {
                all.put(host, earlier(parameters, context, context.cluster().of(host)));
            }
        } catch (IOException e) {
            return StepPlan.Refused.because(Problem.ofCall(
                    "bad-archive", "the files of the backup cannot be read: " + e.getMessage(), "use another backup"));
        }
        var own = Objects.requireNonNull(all.get(context.host()));
        if (parameters.from().equals(KUBEADM)) {
            // An upgrade that failed has not reached all hosts: their last folders are of the upgrade before it.
            var last = all.values().stream()
                    .filter(each -> !each.texts().isEmpty())
                    .max(Comparator.comparing(EarlierManifests::source))
                    .orElse(own);
            if (last.changesImages() && last.hasImagesOf(own.present())) {
                return ManifestStaging.nothing("the last upgrade has not reached this host");
            }
            if (!last.hasImagesOf(own.result())) {
                return refused(context, own.source() + " has other images than " + last.source() + " on another host");
            }
        }
        // A run retains only what it has changed.
        if (own.texts().isEmpty() && !RunIdentity.isId(parameters.from())) {
            return refused(context, "no manifest of this host is in " + own.source());
        }
        if (all.values().stream().allMatch(each -> each.result().equals(each.present()))) {
            return refused(
                    context,
                    own.source()
                            + " has no other manifests than the present ones, so it is not from before an upgrade");
        }
        var signature = parameters
                .backup()
                .filter(_ -> parameters.from().equals(BACKUP))
                .flatMap(backup -> HostFileReview.checkSignature(context.files(), backup, parameters.allow()));
        if (signature.filter(Problem::isError).isPresent()) {
            return StepPlan.Refused.because(signature.get());
        }
        return new ManifestStaging(context, folder.get()).plan(own.texts(), own.source(), signature);
    }

    private static StepPlan refused(StepContext context, String why) {
        return StepPlan.Refused.because(Problem.on(
                context.host(),
                "no-earlier-manifests",
                why,
                "name a backup that `runbook apply backup-offsite` wrote before the upgrade (`runbook backups"
                        + " list STORE`); after `kubeadm upgrade` there is -e manifests=kubeadm, and for etcd"
                        + " alone -e version=RELEASE"));
    }

    private EarlierManifests earlier(Parameters parameters, StepContext context, HostFacts host) throws IOException {
        var asked = folder(parameters, host);
        var kept = asked.flatMap(path -> context.cluster().folder(host.host(), path));
        var earlier = new TreeMap<String, String>();
        var present = new TreeMap<String, String>();
        for (var pod : host.manifests()
                .map(ManifestFolder::byComponent)
                .orElseGet(LinkedHashMap::new)
                .entrySet()) {
            var file = pod.getValue();
            var text = asked.isEmpty() && parameters.backup().isPresent()
                    ? context.files().inBackup(parameters.backup().get(), host.host(), file.path())
                    : kept.flatMap(found -> text(found, file));
            text.ifPresent(found -> earlier.put(pod.getKey(), found));
            present.put(pod.getKey(), file.text());
        }
        return new EarlierManifests(kept.map(FolderFacts::path).or(() -> asked).orElse("the backup"), earlier, present);
    }

    private static Optional<String> text(FolderFacts folder, FileFacts present) {
        var path = folder.path() + "/" + RunFolder.name(present.path());
        return folder.manifests().stream()
                .filter(file -> file.path().equals(path) || file.path().equals(path + ".before"))
                .map(FileFacts::text)
                .findFirst();
    }
}
