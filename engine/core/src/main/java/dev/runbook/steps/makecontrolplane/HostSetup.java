package dev.runbook.steps.makecontrolplane;

import dev.runbook.facts.NewHost;
import dev.runbook.model.Attributes;
import dev.runbook.model.KubeadmFiles;
import dev.runbook.model.action.Action;
import dev.runbook.model.action.FileAction;
import dev.runbook.model.action.RunProgram;
import dev.runbook.model.action.ServiceAction;
import dev.runbook.model.action.TransferAction;
import dev.runbook.step.StepContext;
import dev.runbook.steps.shared.Actions;
import dev.runbook.steps.shared.ControlPlaneComponent;
import dev.runbook.steps.shared.ManifestParking;
import dev.runbook.steps.shared.RunFolder;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The way of a new host's files: sent and issued in the run's folder, then renamed to their places. A rollback leaves no key there. */
final class HostSetup {
    private static final Duration ISSUING = Duration.ofMinutes(3);
    private static final String OF_KUBELET = "/var/lib/kubelet/pki";

    private final StepContext context;
    private final NewHost host;
    private final Actions actions;
    private final String runFolder;

    HostSetup(StepContext context, NewHost host) {
        this.context = context;
        this.host = host;
        this.actions = new Actions(context.state());
        this.runFolder = context.run().folderIn(KubeadmFiles.FOLDER);
    }

    List<Action> actions() {
        if (context.state().unitRuns(ControlPlaneComponent.KUBELET_UNIT)) {
            actions.add(new ServiceAction.StopUnit(ControlPlaneComponent.KUBELET_UNIT));
        }
        for (var folder : host.folders()) {
            // Any other one may be all that protected its files on the old host.
            boolean ofKubeadm = KubeadmFiles.NEEDED.stream().anyMatch(path -> path.startsWith(folder + "/"));
            RunFolder.ensure(actions, folder, ofKubeadm ? RunFolder.PUBLIC : Attributes.PRIVATE_FOLDER);
        }
        RunFolder.ensure(actions, runFolder);
        RunFolder.ensure(actions, runFolder + "/pki");
        host.files().forEach(file -> send(file, staged(file.path())));
        host.staticPods().forEach(pod -> send(pod.manifest(), pod.stagedIn(runFolder)));
        var issued = new ArrayList<>(KubeadmFiles.ISSUED);
        if (host.certificates().minor() >= 29) {
            issued.add(KubeadmFiles.SUPER_ADMIN);
        }
        var configuration = runFolder + "/kubeadm.yaml";
        write(configuration, configuration());
        // A kubelet that reaches the API before a rollback gets a key of its own.
        actions.add(new RunProgram(
                List.of("mkdir", "-p", OF_KUBELET),
                Optional.empty(),
                context.timeoutOr(ISSUING),
                new RunProgram.ProgramEffect.Undone(
                        List.of("find", OF_KUBELET, "-name", "kubelet-client-*", "-newer", configuration, "-delete"))));
        issue(issued.stream().filter(path -> !path.endsWith(".conf")), "certs", "all", "--config", configuration);
        issue(
                issued.stream().filter(path -> path.endsWith(".conf")),
                "kubeconfig",
                "all",
                "--config",
                configuration,
                "--kubeconfig-dir",
                runFolder);
        Stream.concat(host.files().stream().map(NewHost.Copied::path), issued.stream())
                .forEach(path -> actions.add(new FileAction.PlaceFile(staged(path), path, staged(path) + ".before")));
        var manifests = host.predicted().manifests().orElseThrow();
        var parking = new ManifestParking(context, manifests, Duration.ZERO);
        manifests.byComponent().forEach((pod, file) -> write(parking.parked(pod), file.text()));
        return actions.list();
    }

    private void send(NewHost.Copied file, String staged) {
        var local = context.files().read(file.source()).orElseThrow();
        RunFolder.ensure(actions, RunFolder.parent(staged));
        actions.add(
                new TransferAction.SendFile(file.source(), staged, local.size(), local.sha256(), file.attributes()));
    }

    private void issue(Stream<String> files, String... phase) {
        var argv = Stream.concat(Stream.of("kubeadm", "init", "phase"), Stream.of(phase))
                .toList();
        var undo = Stream.concat(Stream.of("rm", "-f"), files.map(this::staged)).toList();
        actions.add(new RunProgram(
                argv, Optional.empty(), context.timeoutOr(ISSUING), new RunProgram.ProgramEffect.Undone(undo)));
    }

    private void write(String path, String text) {
        RunFolder.ensure(actions, RunFolder.parent(path));
        actions.add(new FileAction.CreateFile(path, text, Attributes.PRIVATE_FILE, path + ".undone"));
    }

    /** On the file system of its place; kubeadm's own files in kubeadm's order. */
    private String staged(String path) {
        var folder = RunFolder.parent(path);
        return List.of(KubeadmFiles.FOLDER, KubeadmFiles.PKI, KubeadmFiles.PKI + "/etcd")
                        .contains(folder)
                ? runFolder + path.substring(KubeadmFiles.FOLDER.length())
                : folder + "/.runbook-" + context.run().id() + "/" + RunFolder.name(path);
    }

    /**
     * It has no controlPlaneEndpoint, so that every kubeconfig names the host's own API server: the endpoint may not lead here yet. Version and
     * socket are in no certificate; without them kubeadm would ask the internet and the runtime.
     */
    private String configuration() {
        var wanted = host.certificates();
        return """
            apiVersion: kubeadm.k8s.io/%1$s
            kind: InitConfiguration
            localAPIEndpoint: {advertiseAddress: "%2$s", bindPort: %3$d}
            nodeRegistration: {name: "%4$s", criSocket: "unix:///run/containerd/containerd.sock"%10$s}
            ---
            apiVersion: kubeadm.k8s.io/%1$s
            kind: ClusterConfiguration
            kubernetesVersion: v1.%5$d.0
            certificatesDir: %6$s/pki
            networking: {serviceSubnet: "%7$s"}
            apiServer: {certSANs: %8$s}
            etcd: {local: {serverCertSANs: %9$s}}
            """.formatted(
                        wanted.minor() >= 31 ? "v1beta4" : wanted.minor() >= 22 ? "v1beta3" : "v1beta2",
                        host.address(),
                        wanted.port(),
                        host.name(),
                        wanted.minor(),
                        runFolder,
                        wanted.serviceSubnet(),
                        quoted(wanted.apiNames()),
                        quoted(wanted.etcdNames()),
                        host.tainted() ? "" : ", taints: []");
    }

    private static String quoted(List<String> names) {
        return names.stream().map(name -> '"' + name + '"').collect(Collectors.joining(", ", "[", "]"));
    }
}
