package dev.runbook.cli.doctor;

import static dev.runbook.cli.doctor.BreakableCluster.COMPONENTS;
import static dev.runbook.cli.doctor.BreakableCluster.SCHEDULER;
import static dev.runbook.cli.doctor.BreakableCluster.manifestOf;
import static dev.runbook.cli.doctor.BreakableCluster.quote;
import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.fleet.TestClusterNode;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Derives the possible mutations from the configuration files of a kubeadm host. */
final class MutationGenerator {
    private static final String KUBELET = "kubelet";
    private static final String RUNTIME = "containerd";
    private static final String KUBELET_CONFIG = "/var/lib/kubelet/config.yaml";
    private static final String KUBELET_DROP_IN = "/usr/lib/systemd/system/kubelet.service.d/10-kubeadm.conf";
    private static final String RUNTIME_CONFIG = "/etc/containerd/config.toml";
    private static final String DATA_DIRECTORY = "/var/lib/etcd";

    /** The suffix that turns a path into a wrong path. */
    private static final String SUFFIX = "-new";

    private enum Target {
        FLAG,
        PATH,
        MOUNT,
        CERTIFICATE,
        UNIT
    }

    private record Flag(String line, String name, String value) {}

    private final TestClusterNode host;
    private final Map<String, String> files = new HashMap<>();

    MutationGenerator(TestClusterNode host) {
        this.host = host;
    }

    /**
     * Returns the mutation at a position of the seed's sequence. The sequence takes the targets and the components in
     * turn, so that the API server's many flags do not crowd out the rest.
     */
    Mutation generate(long seed, int index) {
        var target = Target.values()[index % Target.values().length];
        int round = index / Target.values().length;
        var components = shuffle(target == Target.UNIT ? List.of(KUBELET, RUNTIME) : COMPONENTS, seed, target.name());
        var component = components.get(round % components.size());
        var candidates = shuffle(listMutations(target, component), seed, target + component);
        return candidates.get(round / components.size() % candidates.size());
    }

    private static <T> List<T> shuffle(List<T> items, long seed, String purpose) {
        var shuffled = new ArrayList<>(items);
        Collections.shuffle(shuffled, new SplittableRandom(31 * seed + purpose.hashCode()));
        return shuffled;
    }

    private List<Mutation> listMutations(Target target, String component) {
        return switch (target) {
            case FLAG ->
                listFlags(component)
                        .flatMap(flag -> mutateFlag(component, flag).stream())
                        .toList();
            case PATH ->
                listPathFlags(component)
                        .flatMap(flag -> mutatePath(component, flag).stream())
                        .toList();
            case MOUNT ->
                findAll(manifestOf(component), " +- mountPath: (.*)\n +name: (.*)\n( +readOnly: true\n)?")
                        .filter(mount -> listPathFlags(component)
                                .anyMatch(flag -> flag.value().startsWith(mount.group(1))))
                        .flatMap(mount -> mutateMount(component, mount).stream())
                        .toList();
            case CERTIFICATE ->
                listPathFlags(component)
                        .map(Flag::value)
                        .distinct()
                        .flatMap(file -> mutateCredentials(component, file).stream())
                        .toList();
            case UNIT -> component.equals(KUBELET) ? mutateKubelet() : mutateRuntime();
        };
    }

    private List<Mutation> mutateFlag(String component, Flag flag) {
        var misspelled = misspell(flag.name());
        var mutations = new ArrayList<Mutation>();
        mutations.add(editManifest(component, flag.line(), "", "--" + flag.name()));
        mutations.add(editManifest(component, "--" + flag.name() + "=", "--" + misspelled + "=", "-" + misspelled));
        if (!flag.value().startsWith("/")) {
            Stream.of(
                            misspell(flag.value()),
                            flag.value().replace(host.address(), "192.0.2.1"),
                            flag.value().replace("127.0.0.1", "192.0.2.1"),
                            flag.value().replaceAll("\\b\\d{4}\\b", "1$0"),
                            flag.value().replace("https:", "http:"))
                    .filter(value -> !value.equals(flag.value()))
                    .forEach(value -> mutations.add(setFlag(component, flag, value, "-" + flag.name())));
        }
        return mutations;
    }

    private List<Mutation> mutatePath(String component, Flag flag) {
        var path = flag.value();
        var mutations = new ArrayList<Mutation>();
        mutations.add(setFlag(component, flag, path + SUFFIX, "--" + flag.name() + "|" + path + SUFFIX));
        if (path.equals(DATA_DIRECTORY)) {
            return mutations;
        }
        mutations.add(changeFile(component, path, "rm " + path));
        mutations.add(changeFile(component, path, "truncate -s 200 " + path));
        var extension = path.substring(path.lastIndexOf('.') + 1);
        listPathFlags(component)
                .map(Flag::value)
                .filter(other -> other.endsWith(extension) && !other.equals(path))
                .findFirst()
                .ifPresent(other -> mutations.add(setFlag(component, flag, other, "--" + flag.name() + "|" + other)));
        if (extension.equals("conf")) {
            mutations.add(changeFile(component, path, "sed -i s/:6443/:8443/ " + path));
        }
        return mutations;
    }

    private List<Mutation> mutateMount(String component, MatchResult mount) {
        var path = mount.group(1);
        var name = mount.group(2);
        // A log line about a missing file has the path too, so the diagnosis must also mention the mount.
        var setting = "(?is)^(?=.*(mount|volume|hostPath)).*(" + path + "|" + name + "|" + misspell(name) + ")";
        var mutations = new ArrayList<Mutation>();
        mutations.add(editManifest(component, mount.group(), "", setting));
        mutations.add(editManifest(
                component, mount.group(), mount.group().replace("name: " + name, "name: " + misspell(name)), setting));
        for (var key : List.of(" mountPath: ", " path: ")) {
            mutations.add(editManifest(
                    component, key + path + "\n", key + path + SUFFIX + "\n", setting + "|" + path + SUFFIX));
        }
        if (mount.group(3) == null) {
            mutations.add(editManifest(component, mount.group(), mount.group() + "      readOnly: true\n", setting));
        }
        return mutations;
    }

    private List<Mutation> mutateCredentials(String component, String file) {
        var scripts = new ArrayList<String>();
        if (file.endsWith("ca.crt")) {
            scripts.add("cp \"$(create_foreign_ca %1$s).crt\" %1$s".formatted(file));
        } else if (file.endsWith(".key")) {
            scripts.add("openssl genrsa -out " + file + " 2048");
        } else if (file.endsWith(".crt") || file.endsWith(".conf")) {
            scripts.add("reissue expired " + file);
            scripts.add("reissue foreign " + file);
            if (file.endsWith(".conf")) {
                scripts.add("sed -i \"s#\\(client-key-data: \\).*#\\1$(openssl genrsa 2048 | base64 -w0)#\" " + file);
            } else if (!file.contains("client")) {
                scripts.add("reissue misnamed " + file);
            }
        }
        return scripts.stream()
                .map(script -> changeFile(component, file, script))
                .toList();
    }

    private List<Mutation> mutateKubelet() {
        var mutations = new ArrayList<>(stopUnit(KUBELET, KUBELET));
        findAll(KUBELET_DROP_IN, "(?:--kubeconfig|--config|ExecStart)=(/[^ \"]+)")
                .forEach(path -> mutations.add(editUnitFile(
                        KUBELET,
                        KUBELET_DROP_IN,
                        path.group(),
                        path.group() + SUFFIX,
                        List.of(),
                        path.group(1) + SUFFIX)));
        findAll(KUBELET_CONFIG, "(\\w+): (?:unix://)?(/.*)")
                .forEach(path -> mutations.add(editUnitFile(
                        KUBELET,
                        KUBELET_CONFIG,
                        path.group(),
                        path.group() + SUFFIX,
                        path.group(1).equals("staticPodPath") ? COMPONENTS : List.of(),
                        path.group(1) + "|" + path.group(2) + SUFFIX)));
        findAll(KUBELET_CONFIG, "(cgroupDriver|mode|kind): (\\w+)")
                .forEach(entry -> mutations.add(editUnitFile(
                        KUBELET,
                        KUBELET_CONFIG,
                        entry.group(),
                        entry.group(1) + ": " + misspell(entry.group(2)),
                        List.of(),
                        misspell(entry.group(2)))));
        var removedFlag = "echo KUBELET_EXTRA_ARGS=--network-plugin=cni >/etc/default/kubelet";
        mutations.add(new Mutation(KUBELET, removedFlag, removedFlag, List.of(), "network-plugin"));
        mutations.add(changeFile(KUBELET, KUBELET_CONFIG, "rm " + KUBELET_CONFIG));
        var kubeconfig = "/etc/kubernetes/kubelet.conf";
        mutations.add(changeFile(KUBELET, kubeconfig, "sed -i s/:6443/:8443/ " + kubeconfig));
        findAll(kubeconfig, "client-certificate: (.*)")
                .forEach(file -> mutations.add(changeFile(KUBELET, file.group(1), "reissue expired " + file.group(1))));
        return mutations;
    }

    private List<Mutation> mutateRuntime() {
        var mutations = new ArrayList<>(stopUnit(RUNTIME, "containerd|container runtime"));
        // The runtime's settings apply only to new pods.
        var pods = List.of(SCHEDULER);
        findAll(RUNTIME_CONFIG, "(\\w+) = \"([^\"]+)")
                .forEach(entry -> mutations.add(editUnitFile(
                        RUNTIME,
                        RUNTIME_CONFIG,
                        entry.group(),
                        entry.group() + SUFFIX,
                        pods,
                        entry.group(1) + "|" + entry.group(2) + SUFFIX)));
        mutations.add(editUnitFile(
                RUNTIME,
                RUNTIME_CONFIG,
                "SystemdCgroup = false",
                "SystemdCgroup = true",
                pods,
                "SystemdCgroup|cgroup ?[dD]river"));
        mutations.add(editUnitFile(RUNTIME, RUNTIME_CONFIG, "version = 2", "version: 2", List.of(), RUNTIME_CONFIG));
        mutations.add(editUnitFile(
                RUNTIME,
                RUNTIME_CONFIG,
                "version = 2",
                "version = 2\ndisabled_plugins = [\"io.containerd.grpc.v1.cri\"]",
                List.of(),
                "disabled_plugins|CRI plugin"));
        return mutations;
    }

    private static List<Mutation> stopUnit(String unit, String names) {
        var end = unit.equals(KUBELET) ? "; exit" : "";
        return List.of(
                new Mutation(unit, "stop the unit", "systemctl stop " + unit + end, List.of(), "^.*(" + names + ")"),
                new Mutation(unit, "mask the unit", "systemctl mask --now " + unit + end, List.of(), "masked"));
    }

    private Mutation setFlag(String component, Flag flag, String value, String setting) {
        return editManifest(component, flag.line(), flag.line().replace("=" + flag.value(), "=" + value), setting);
    }

    private Mutation editManifest(String component, String from, String to, String setting) {
        // No component may keep a cache of what it has read from another data directory.
        var restarted = from.contains(DATA_DIRECTORY) ? COMPONENTS : List.of(component);
        return new Mutation(
                component,
                describeEdit(from, to),
                buildEditScript(manifestOf(component), from, to),
                restarted,
                setting);
    }

    private Mutation editUnitFile(
            String unit, String file, String from, String to, List<String> restarted, String setting) {
        // The restart of the runtime fails if the mutation has made its configuration invalid.
        var script =
                buildEditScript(file, from, to) + (unit.equals(RUNTIME) ? "\nsystemctl restart containerd || :" : "");
        return new Mutation(unit, describeEdit(from, to) + " in " + file, script, restarted, setting);
    }

    private Mutation changeFile(String component, String file, String script) {
        var readers = COMPONENTS.stream()
                .filter(pod -> read(manifestOf(pod)).contains("=" + file))
                .toList();
        return new Mutation(
                component, script, script, readers, "(?<![\\w-])" + file.replaceFirst(".*/(pki|kubernetes|lib)/", ""));
    }

    private String buildEditScript(String file, String from, String to) {
        assertThat(read(file)).contains(from);
        return "printf %s " + quote(read(file).replace(from, to)) + " >" + file;
    }

    private static String describeEdit(String from, String to) {
        var description = to.isEmpty()
                ? "remove `" + from.strip() + "`"
                : "change `" + from.strip() + "` to `" + to.strip() + "`";
        return description.replaceAll("\\s+", " ");
    }

    /** Drops the character in the middle of a word. */
    private static String misspell(String word) {
        return new StringBuilder(word).deleteCharAt(word.length() / 2).toString();
    }

    private Stream<Flag> listFlags(String component) {
        return findAll(manifestOf(component), " +- --([\\w-]+)=(.+)\n")
                .map(flag -> new Flag(flag.group(), flag.group(1), flag.group(2)));
    }

    private Stream<Flag> listPathFlags(String component) {
        return listFlags(component).filter(flag -> flag.value().startsWith("/"));
    }

    private Stream<MatchResult> findAll(String file, String pattern) {
        return Pattern.compile(pattern).matcher(read(file)).results();
    }

    private String read(String file) {
        return files.computeIfAbsent(file, _ -> host.exec("cat " + file).requireSuccess("read " + file));
    }
}
