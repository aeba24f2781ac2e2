package dev.runbook.fleet;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Objects;

/**
 * A KMS plugin on some hosts of a test cluster, which serves KMS v1 and v2 and starts with the key {@code k1}.
 *
 * @param name the name of the unit or the pod
 * @param socket the path on the hosts, or {@code @} and the name of an abstract socket
 */
public record TestKmsPlugin(List<TestClusterNode> nodes, Form form, String name, String socket) {
    public enum Form {
        UNIT,
        /** Needs a kubeadm host. The pod runs the host's Perl, so it needs no image of its own. */
        STATIC_POD
    }

    /** Installs the plugin, and waits until it accepts connections. */
    public void install() {
        try (var script = Objects.requireNonNull(TestKmsPlugin.class.getResourceAsStream("kms-plugin.pl"))) {
            run("mkdir -p -m 700 /opt/kms " + socketDirectory() + "; echo "
                    + Base64.getEncoder().encodeToString(script.readAllBytes()) + " | base64 -d >/opt/kms/plugin.pl");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        setKeys("k1");
        run(
                switch (form) {
                    case UNIT -> """
                printf '[Service]\\nExecStart=/usr/bin/perl /opt/kms/plugin.pl /opt/kms/%1$s.keys %2$s\\n' >/etc/systemd/system/%1$s.service
                systemctl daemon-reload
                """.formatted(name, socket);
                    case STATIC_POD -> """
                cat >/opt/kms/%1$s.yaml <<END
                apiVersion: v1
                kind: Pod
                metadata: {name: %1$s, namespace: kube-system}
                spec:
                  hostNetwork: true
                  containers:
                  - name: %1$s
                    image: $(ctr -n k8s.io images ls -q | grep /pause:)
                    command: [/usr/bin/perl, /opt/kms/plugin.pl, /opt/kms/%1$s.keys, "%2$s"]
                    volumeMounts:
                    - {name: usr, mountPath: /usr, readOnly: true}
                    - {name: usr, mountPath: /lib, subPath: lib, readOnly: true}
                    - {name: usr, mountPath: /lib64, subPath: lib64, readOnly: true}
                    - {name: plugin, mountPath: /opt/kms, readOnly: true}
                    - {name: socket, mountPath: %3$s}
                  volumes:
                  - {name: usr, hostPath: {path: /usr}}
                  - {name: plugin, hostPath: {path: /opt/kms}}
                  - {name: socket, hostPath: {path: %3$s}}
                END
                """.formatted(name, socket, socketDirectory());
                });
        start();
    }

    private String socketDirectory() {
        return socket.startsWith("@") ? "/run/" + name : socket.substring(0, socket.lastIndexOf('/'));
    }

    /** Replaces the keys without a restart. The last key encrypts new data keys. */
    public void setKeys(String... ids) {
        run("cd /opt/kms; printf '%s\\n' " + String.join(" ", ids) + " >new; mv new " + name + ".keys");
    }

    public void start() {
        run(
                switch (form) {
                    case UNIT -> "systemctl start " + name;
                    case STATIC_POD -> "mv /opt/kms/" + name + ".yaml /etc/kubernetes/manifests/";
                });
        run("until " + formatListeningTest() + "; do sleep 0.1; done");
    }

    /** Stops the plugin. The file of the socket stays. */
    public void stop() {
        run(
                switch (form) {
                    case UNIT -> "systemctl stop " + name;
                    case STATIC_POD -> "mv /etc/kubernetes/manifests/" + name + ".yaml /opt/kms/";
                });
        run("while " + formatListeningTest() + "; do sleep 0.1; done");
    }

    private String formatListeningTest() {
        return "grep -q ' " + socket + "$' /proc/net/unix";
    }

    private void run(String script) {
        for (TestClusterNode node : nodes) {
            node.exec(Duration.ofMinutes(2), "set -eu\n" + script).requireSuccess("the KMS plugin on " + node.name());
        }
    }
}
