package dev.runbook.etcd.doctor.diagnosis;

import static dev.runbook.etcd.doctor.evidence.ComponentState.KUBELET;

import dev.runbook.etcd.cluster.configcheck.ComponentSetting;
import dev.runbook.etcd.cluster.configcheck.HostConfiguration;
import dev.runbook.etcd.cluster.configcheck.KubeconfigField;
import dev.runbook.etcd.cluster.facts.HostFacts;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Finds a kubelet whose node name is not the name in its client certificate, as after a change of the hostname. The API
 * lets a kubelet act only for the node that its certificate names. The name of an etcd member does not matter.
 */
record NodeNameChecks(ClusterView cluster, ShellCommandBuilder commands, HostFacts host) {
    private static final String CERTIFICATE = KubeconfigField.CLIENT_CERTIFICATE.settingIn("--kubeconfig");
    private static final Pattern NODE_USER = Pattern.compile("CN=system:node:([a-z0-9][a-z0-9.-]*)[, ]");
    private static final String OVERRIDE = "--hostname-override";
    private static final String KUBEADM_FLAGS = "/var/lib/kubelet/kubeadm-flags.env";

    /** Returns the node name in the kubelet's client certificate. */
    static Optional<String> findCertifiedName(HostConfiguration configuration) {
        var user = NODE_USER.matcher(
                findCertificate(configuration).map(ComponentSetting::value).orElse(""));
        return user.find() ? Optional.of(user.group(1)) : Optional.empty();
    }

    private static Optional<ComponentSetting> findCertificate(HostConfiguration configuration) {
        return configuration.findInFile(KUBELET, CERTIFICATE, ComponentSetting.Kind.CONTENT);
    }

    Optional<Cause> findCause() {
        var certified = findCertifiedName(cluster.configurationOf(host));
        var name = findNodeName(host);
        // A cloud provider inside the kubelet chooses the node name itself.
        boolean isNamedByCloud = findSetting(host, "--cloud-provider")
                .filter(setting -> !setting.value().equals("external"))
                .isPresent();
        if (certified.isEmpty() || certified.get().equals(name) || isNamedByCloud || !name.matches("[\\w.-]+")) {
            return Optional.empty();
        }
        var old = certified.get();
        var file = findCertificate(cluster.configurationOf(host)).orElseThrow().file();
        var override = findSetting(host, OVERRIDE);
        var evidence = new ArrayList<String>();
        evidence.add("The kubelet takes the node name " + name + " from "
                + override.map(setting -> OVERRIDE + " in " + setting.file()).orElse("the hostname") + ".");
        evidence.add(file + " lets the kubelet act only for the node " + old + ".");
        boolean works = cluster.isWorking(host, KUBELET);
        if (!isOwnName(old)) {
            var advice = "If this host was the node " + old + ", set " + OVERRIDE + "=" + old
                    + ". Otherwise, issue a client certificate for system:node:" + name + ". Then restart the kubelet.";
            return works
                    ? Optional.empty()
                    : Optional.of(Cause.onHost(
                            CauseKind.NODE_NAME,
                            host,
                            "the kubelet has the client certificate of the node " + old,
                            evidence,
                            advice));
        }
        boolean isPending = works
                && host.containers().stream()
                        .noneMatch(container -> container.pod().equals(container.name() + "-" + name));
        if (isPending) {
            evidence.add("The kubelet still works, but fails after its next restart.");
        }
        var summary = "the " + (override.isPresent() ? "node" : "host") + " was renamed from " + old + " to " + name
                + ", but a node cannot change its name";
        var cause = Cause.onHost(CauseKind.NODE_NAME, host, summary, evidence, buildStep(old));
        return Optional.of(isPending ? cause.asWarning() : cause);
    }

    private Optional<ComponentSetting> findSetting(HostFacts on, String name) {
        return cluster.configurationOf(on)
                .find(KUBELET, name)
                .filter(setting -> !setting.value().isEmpty());
    }

    private String findNodeName(HostFacts on) {
        return findSetting(on, OVERRIDE)
                .map(ComponentSetting::value)
                .orElse(on.identity().hostname())
                .toLowerCase(Locale.ROOT);
    }

    /** Returns whether a second source shows that a name is the host's own. The certificate may be a copy. */
    private boolean isOwnName(String name) {
        for (var other : cluster.listOtherHosts(host)) {
            if (findCertifiedName(cluster.configurationOf(other)).equals(Optional.of(name))) {
                return false;
            }
        }
        var names = new ArrayList<>(List.of(host.host(), host.identity().hostname()));
        host.member().ifPresent(member -> names.add(member.name()));
        names.addAll(new ServingCertificate(cluster, host, ServingCertificate.Role.API).listNames());
        return names.contains(name);
    }

    private NextStep buildStep(String name) {
        var flag = OVERRIDE + "=" + name;
        var description = "Restart the kubelet with " + flag
                + ". The hostname, the certificates and the name of the etcd member need no change.";
        var override = findSetting(host, OVERRIDE);
        if (override.isEmpty() && !cluster.configurationOf(host).modified().containsKey(KUBEADM_FLAGS)) {
            return NextStep.createManualStep(description);
        }
        var edit = override.isPresent()
                ? "s/" + OVERRIDE + "[= ][[:alnum:]_.%-]+/" + flag + "/"
                : "s/^KUBELET_KUBEADM_ARGS=\"?/&" + flag + " /";
        var lines = new ArrayList<String>();
        lines.add(commands.formatOnHost(
                host,
                "sed",
                "-E",
                "-i",
                edit,
                override.map(ComponentSetting::file).orElse(KUBEADM_FLAGS)));
        lines.addAll(new RepairBuilder(cluster, commands, host).formatRestart(List.of(KUBELET)));
        var step = new NextStep(description, lines, "the static pods may restart on the host, no data loss");
        return new HostChecks(cluster, commands, host).addStaticPodPrecaution(step);
    }
}
