package dev.runbook.etcd.cluster.facts.file;

import dev.runbook.api.facts.SystemdUnitFacts;
import dev.runbook.api.model.PathAttributes;
import dev.runbook.api.model.Problem;
import dev.runbook.engine.runtime.facts.FileFacts;
import dev.runbook.etcd.cluster.facts.ClusterFacts;
import dev.runbook.etcd.cluster.facts.FactEdits;
import dev.runbook.etcd.cluster.facts.ManifestDirectory;
import dev.runbook.etcd.cluster.facts.MemberConfigSource;
import dev.runbook.etcd.cluster.facts.MemberStatusResult;
import dev.runbook.etcd.cluster.facts.MemberUnreachableReason;
import dev.runbook.etcd.cluster.facts.SampleFacts;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Sample facts that contain the same secret in every location where secrets are known to appear. */
final class SampleFactsWithSecrets {
    private SampleFactsWithSecrets() {}

    /** An etcd static pod manifest in which tests replace the placeholder {@code SECRET} with a generated secret. */
    static final String MANIFEST = """
        apiVersion: v1
        kind: Pod
        metadata:
          annotations: {example.com/api-key: "SECRET", url: https://me:SECRET@example.com/x}
          name: etcd   # the password is SECRET, ask ops
        spec:
          containers:
          - command:
            - etcd
            - --name=cp1
            - --data-dir=/var/lib/etcd
            - --experimental-password=SECRET
            - '--some-token'
            - SECRET
            - --initial-cluster-token=shown
            env:
            - name: ETCD_LOG_LEVEL
              value: info
            - name: DATABASE
              value: SECRET
            - {value: 'SECRET', name: OTHER}
            - name: KEY
              value: |
                -----BEGIN EC PRIVATE KEY-----
                SECRET
                -----END EC PRIVATE KEY-----
            livenessProbe:
              httpGet:
                httpHeaders:
                - name: Authorization
                  value: Bearer SECRET
            lifecycle:
              postStart:
                exec:
                  command: [sh, -c, "login --user x --password SECRET && PASSWORD='SECRET' run"]
            image: registry.k8s.io/etcd:3.5.16-0
            name: etcd
        """;

    static final String ENVIRONMENT = """
        # root's password: SECRET
        ETCD_NAME=etcd1
        ETCD_INITIAL_CLUSTER_TOKEN=shown
        ETCD_ROOT_PASSWORD=SECRET
        DAEMON_ARGS="--data-dir=/d --some-secret=SECRET"
        BACKUP="s3cmd
          SECRET"
        ; token=SECRET
        """;

    static final String CONFIG = "name: etcd1\npassword: SECRET\ndata-dir: /d\n";

    private static final String EXEC_START = "{ path=/usr/bin/etcd ; argv[]=/usr/bin/etcd $DAEMON_ARGS"
            + " --proxy=http://me:SECRET@proxy:3128 --my-password SECRET ; ignore_errors=no ; start_time=[n/a] ; }";

    static ClusterFacts stacked(String secret) {
        var file = new FileFacts(
                "/etc/kubernetes/manifests/etcd.yaml",
                insertSecret(MANIFEST, secret),
                new PathAttributes("0600", 0, 0));
        return FactEdits.editHost(
                SampleFacts.stacked(),
                "cp1",
                host -> FactEdits.copy(
                        host,
                        Map.of(
                                "manifests",
                                Optional.of(new ManifestDirectory(
                                        "/etc/kubernetes/manifests", List.of(file), List.of(), Optional.empty())),
                                "member",
                                host.member()
                                        .map(member -> FactEdits.copy(
                                                member,
                                                Map.of(
                                                        "source",
                                                        new MemberConfigSource.StaticPodSource(file),
                                                        "flags",
                                                        Map.of("name", "cp1", "experimental-password", secret)))))));
    }

    static ClusterFacts external(String secret) {
        var properties = new LinkedHashMap<String, String>();
        properties.put("ExecStart", insertSecret(EXEC_START, secret));
        properties.put(
                "Environment", insertSecret("GOMAXPROCS=2 \"OTHER=a SECRET\" ETCD_TOKEN=SECRET LAST=SECRET", secret));
        var unit = new SystemdUnitFacts("etcd.service", properties, false);
        var source = new MemberConfigSource.SystemdUnitSource(
                "etcd.service",
                List.of(file("/etc/default/etcd", insertSecret(ENVIRONMENT, secret))),
                Optional.of(file("/etc/etcd.yml", insertSecret(CONFIG, secret))));
        var problem = Problem.onHost("etcd1", "member-config", "ExecStart is not read: --password=" + secret, "");
        return FactEdits.editHost(
                SampleFacts.external(),
                "etcd1",
                host -> FactEdits.copy(
                        host,
                        Map.of(
                                "units",
                                Map.of("etcd.service", unit),
                                "problems",
                                List.of(problem),
                                "member",
                                host.member()
                                        .map(member -> FactEdits.copy(
                                                member,
                                                Map.of(
                                                        "source",
                                                        source,
                                                        "live",
                                                        new MemberStatusResult.UnreachableMemberStatus(
                                                                "no answer of https://me:" + secret + "@10.0.0.1:2379",
                                                                MemberUnreachableReason.OTHER)))))));
    }

    private static FileFacts file(String path, String text) {
        return new FileFacts(path, text, new PathAttributes("0644", 0, 0));
    }

    static String insertSecret(String text, String secret) {
        return text.replace("SECRET", secret);
    }
}
