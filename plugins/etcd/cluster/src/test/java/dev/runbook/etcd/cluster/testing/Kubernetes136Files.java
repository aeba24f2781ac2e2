package dev.runbook.etcd.cluster.testing;

import dev.runbook.etcd.cluster.facts.HostFacts;
import dev.runbook.etcd.cluster.facts.gather.FakeHost;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The files that kubeadm 1.36 wrote on the host cp1. */
public final class Kubernetes136Files {
    public static final Path DIRECTORY =
            Path.of("src/test/resources/kubernetes-1.36").toAbsolutePath();
    public static final List<String> COMPONENTS =
            List.of("etcd", "kube-apiserver", "kube-controller-manager", "kube-scheduler");

    private Kubernetes136Files() {}

    public static String read(String name) throws IOException {
        return Files.readString(DIRECTORY.resolve(name));
    }

    /** Gathers the facts of a host that has the manifests and the kubelet's files in their usual directories. */
    public static HostFacts collectFacts() throws IOException {
        var files = new HashMap<String, String>();
        for (var component : COMPONENTS) {
            files.put("/etc/kubernetes/manifests/" + component + ".yaml", read("manifests/" + component + ".yaml"));
        }
        for (var name : List.of("config.yaml", "instance-config.yaml", "kubeadm-flags.env")) {
            files.put("/var/lib/kubelet/" + name, read("kubelet/" + name));
        }
        return new FakeHost(files, Map.of("kubelet.service", "ActiveState=active"), List.of(), Map.of()).collectFacts();
    }
}
