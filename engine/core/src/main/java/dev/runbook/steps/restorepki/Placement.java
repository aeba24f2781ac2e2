package dev.runbook.steps.restorepki;

import dev.runbook.facts.ManifestFolder;
import dev.runbook.model.ArchivedPath;
import dev.runbook.model.Attributes;
import dev.runbook.model.KubeadmFiles;
import dev.runbook.model.Problem;
import dev.runbook.model.action.Direction;
import dev.runbook.model.action.FileAction;
import dev.runbook.model.action.ServiceAction;
import dev.runbook.model.action.TransferAction;
import dev.runbook.step.LocalFiles.LocalFile;
import dev.runbook.step.StepContext;
import dev.runbook.step.StepPlan;
import dev.runbook.steps.shared.Actions;
import dev.runbook.steps.shared.ControlPlaneComponent;
import dev.runbook.steps.shared.HostFileReview;
import dev.runbook.steps.shared.RunFolder;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * The way of an archive's files to their places: unpacked beside them, where they have the right file system and label, and
 * then renamed one by one.
 */
final class Placement {
    private static final String KUBEADM_MANIFESTS = "/etc/kubernetes/manifests";

    /** Every machine has them, with its own modes. */
    private static final Set<String> OF_THE_SYSTEM = Set.of(
            "/etc/default",
            "/etc/systemd",
            "/etc/systemd/system",
            "/usr/lib",
            "/usr/lib/systemd",
            "/usr/lib/systemd/system",
            "/usr/local",
            "/var/lib");

    private final StepContext context;
    private final RestorePki.Manifests manifests;
    private final String manifestFolder;
    private final List<ArchivedPath> folders;
    private final TreeSet<String> owners = new TreeSet<>();
    /** By folder, the kubelet's last. */
    private final Map<String, List<String>> files = new LinkedHashMap<>();

    private final Actions actions;

    Placement(StepContext context, RestorePki.Manifests manifests, List<ArchivedPath> paths) {
        this.context = context;
        this.manifests = manifests;
        this.manifestFolder =
                context.facts().manifests().map(ManifestFolder::path).orElse(KUBEADM_MANIFESTS);
        this.folders = paths.stream()
                .filter(ArchivedPath::folder)
                .filter(folder -> !OF_THE_SYSTEM.contains(folder.path()))
                .sorted(Comparator.comparing(ArchivedPath::path))
                .toList();
        paths.stream()
                .filter(path -> !path.folder())
                .map(ArchivedPath::path)
                .sorted(Comparator.comparing((String path) -> isManifest(path))
                        .thenComparing(path -> !path.contains("/pki/"))
                        .thenComparing(Comparator.naturalOrder()))
                .forEach(path -> files.computeIfAbsent(RunFolder.parent(path), _ -> new ArrayList<>())
                        .add(path));
        paths.stream()
                .map(ArchivedPath::owner)
                .filter(name -> !name.isEmpty() && !name.equals("root"))
                .forEach(owners::add);
        this.actions = new Actions(context.state());
    }

    private boolean isManifest(String path) {
        return RunFolder.parent(path).equals(manifestFolder);
    }

    /** Units that run here, and would start something on the files before all are in place. */
    List<String> running() {
        var units = new ArrayList<String>();
        if (manifests == RestorePki.Manifests.PLACE && files.containsKey(manifestFolder)) {
            units.add(ControlPlaneComponent.KUBELET_UNIT);
        }
        files.values().stream()
                .flatMap(List::stream)
                .map(RunFolder::name)
                .filter(List.of("etcd.service", "k3s.service", "rke2-server.service")::contains)
                .forEach(units::add);
        return units.stream().filter(context.state()::unitRuns).toList();
    }

    StepPlan plan(Path source, LocalFile file, Map<String, String> manifestTexts, List<Problem> warnings) {
        // Beside the outermost folder, because there is one that exists.
        var sent = RunFolder.parent(
                        folders.isEmpty()
                                ? files.keySet().iterator().next() + "/"
                                : folders.getFirst().path())
                + "/.runbook-" + context.run().id();
        RunFolder.ensure(actions, sent);
        var archive = unused(sent + "/files.tar");
        actions.add(new TransferAction.SendFile(source, archive, file.size(), file.sha256(), Attributes.PRIVATE_FILE));
        folders.forEach(folder -> actions.add(new FileAction.UnpackFolder(archive, folder.path())));
        boolean units = files.keySet().stream().anyMatch(folder -> folder.contains("/systemd/"));
        if (units) {
            actions.add(new ServiceAction.ReloadUnits(Direction.BACKWARD));
        }
        files.forEach((folder, paths) -> place(archive, folder, paths));
        if (units) {
            actions.add(new ServiceAction.ReloadUnits(Direction.FORWARD));
        }
        var pods = new TreeMap<>(manifestTexts);
        pods.keySet().removeIf(path -> !isManifest(path));
        var notes = Stream.concat(notes().stream(), HostFileReview.summarize(pods).stream())
                .toList();
        return new StepPlan.Planned(actions.list(), Map.of(), notes, HostFileReview.showInFull(pods), warnings, false);
    }

    private void place(String archive, String folder, List<String> paths) {
        boolean parked = manifests == RestorePki.Manifests.PARK && folder.equals(manifestFolder);
        var target = folder;
        if (parked) {
            var runFolder = context.run().folderIn(RunFolder.parent(folder));
            target = runFolder + "/manifests";
            RunFolder.ensure(actions, runFolder);
            RunFolder.ensure(actions, target);
        }
        // The kubelet loads what lies in its folder, so nothing is staged there.
        var beside = folder.equals(manifestFolder) ? RunFolder.parent(folder) : folder;
        var staging = beside + "/.runbook-" + context.run().id();
        RunFolder.ensure(actions, staging);
        var unpacked = unused(staging + "/" + RunFolder.name(folder));
        var kept = unused(staging + "/" + RunFolder.name(folder) + ".before");
        actions.add(new FileAction.UnpackFiles(archive, paths, unpacked));
        RunFolder.ensure(actions, kept);
        for (var path : paths) {
            var name = RunFolder.name(path);
            actions.add(new FileAction.PlaceFile(unpacked + "/" + name, target + "/" + name, kept + "/" + name));
        }
    }

    /** A path that no earlier step of the run uses. */
    private String unused(String path) {
        var free = path;
        for (int number = 2; actions.state().at(free).isPresent(); number++) {
            free = path + "." + number;
        }
        return free;
    }

    private List<String> notes() {
        var notes = new ArrayList<String>();
        if (files.containsKey(manifestFolder)) {
            notes.add(KubeadmFiles.lack(
                            files.values().stream().flatMap(List::stream).toList())
                    .orElse("it has all files for hosts with other names; `runbook backups check` looks into them"));
        }
        if (!owners.isEmpty()) {
            notes.add("some files belong to " + String.join(", ", owners)
                    + ": where this host has no such user yet, they keep its old number");
        }
        if (manifests == RestorePki.Manifests.PARK && files.containsKey(manifestFolder)) {
            notes.add("the static pods' manifests stay parked");
        }
        return notes;
    }
}
