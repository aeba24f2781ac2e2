package dev.runbook.cli.drill;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.cli.drill.TrialHost.Case;
import dev.runbook.cli.terminal.ExitCode;
import dev.runbook.cli.testing.CliResult;
import dev.runbook.cli.testing.CliRunner;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests the trial API server with real snapshots. To add a snapshot, add a line to {@link #listSpoiledSnapshots}. */
@Tag("fleet")
@Tag("kubernetes")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Execution(ExecutionMode.SAME_THREAD)
class TrialApiServerTest {
    private static final String PASSED = "a trial API server became ready, and listed every stored resource";
    private static final String PROCESSES = "systemctl show -p MainPID etcd kube-apiserver";
    private static final String CANARY = "canary-3f9a";

    private static final String ENCRYPTION = "--encryption-provider-config=/etc/kubernetes/encryption.yaml";
    private static final String ENCRYPTION_FILE = """
        cat >/etc/kubernetes/encryption.yaml <<END
        apiVersion: apiserver.config.k8s.io/v1
        kind: EncryptionConfiguration
        resources:
        - resources: [%s]
          providers: [aescbc: {keys: [{name: key1, secret: $(printf %%032d 1 | base64)}]}, identity: {}]
        END
        """;
    private static final String SECRET = """
        create /api/v1/namespaces/default/secrets '{"metadata": {"name": "good"}, "stringData": {"a": "b"}}'
        """;
    private static final String WEBHOOKS = """
        for kind in mutating validating; do
          create /apis/admissionregistration.k8s.io/v1/${kind}webhookconfigurations '{"metadata": {"name": "closed"},
            "webhooks": [{"name": "closed.example.com", "sideEffects": "None", "failurePolicy": "Fail",
              "admissionReviewVersions": ["v1"], "clientConfig": {"service": {"namespace": "default", "name": "hook"}},
              "rules": [{"apiGroups": ["*"], "apiVersions": ["*"], "operations": ["*"], "resources": ["*/*"]}]}]}'
        done
        """;
    private static final String AGGREGATED = """
        create /apis/apiregistration.k8s.io/v1/apiservices '{"metadata": {"name": "v1beta1.metrics.k8s.io"}, "spec": {
          "group": "metrics.k8s.io", "version": "v1beta1", "groupPriorityMinimum": 100, "versionPriority": 100,
          "insecureSkipTLSVerify": true, "service": {"namespace": "kube-system", "name": "metrics"}}}'
        """;

    /** The preferred version is v2, which needs the webhook. */
    private static final String CONVERSION = """
        schema='"schema": {"openAPIV3Schema": {"type": "object", "x-kubernetes-preserve-unknown-fields": true}}'
        create /apis/apiextensions.k8s.io/v1/customresourcedefinitions '{"metadata": {"name": "widgets.example.com"},
          "spec": {"group": "example.com", "scope": "Cluster", "names": {"plural": "widgets", "kind": "Widget"},
            "conversion": {"strategy": "Webhook", "webhook": {"conversionReviewVersions": ["v1"],
              "clientConfig": {"url": "https://convert.example.com"}}},
            "versions": [{"name": "v1", "served": true, "storage": true, '"$schema"'},
              {"name": "v2", "served": true, "storage": false, '"$schema"'}]}}'
        create /apis/example.com/v1/widgets '{"apiVersion": "example.com/v1", "kind": "Widget", "metadata": {"name": "one"}}'
        """;

    /** The cluster of the gate, which has the features that are most likely to fail a trial. */
    private static final Case BUSY = Case.named("busy")
            .withFlags(ENCRYPTION, ENCRYPTION_FILE.formatted("secrets"))
            .withObjects(SECRET + CONVERSION + AGGREGATED + WEBHOOKS);

    private static final String UNDECRYPTABLE_SECRET =
            "printf k8s:enc:aescbc:v1:key1:short | put /registry/secrets/default/bad";

    private Path directory;
    private TrialHost host;

    @BeforeAll
    void startHost(@TempDir Path temporary) throws IOException, InterruptedException {
        directory = temporary;
        host = new TrialHost(directory);
    }

    @AfterAll
    void removeHost() {
        host.close();
    }

    private CliResult drill(Path snapshot) {
        return host.apply("drill", snapshot, "members=1");
    }

    @Test
    void namesUnreadableKeysWithoutTheirContentAndChangesNothingElse() throws IOException, InterruptedException {
        var snapshot = host.createSnapshot(BUSY.withKeys("""
            printf garbage | put /registry/deployments/default/first
            printf garbage | put /registry/deployments/other/second
            printf '{"password": "%s"}' | put /registry/example.com/widgets/two
            """.formatted(CANARY)));
        host.run("{ list_files; " + PROCESSES + "; } >/dev/shm/before");

        var result = drill(snapshot).expect(ExitCode.CHANGES).toString();

        assertThat(result)
                .contains(
                        "-e allow=trial-found-errors",
                        "/registry/deployments/default/first",
                        "/registry/deployments/other/second")
                .contains("/registry/example.com/widgets/two")
                .doesNotContain("widgets/one", "secrets", CANARY, PASSED, "only etcd");
        assertThat(host.run("{ list_files; " + PROCESSES + "; } | diff /dev/shm/before - || :"))
                .isEmpty();
        host.apply("drill", snapshot, "members=1", "allow=trial-found-errors").expect(ExitCode.DONE);
    }

    @Test
    void endsARestoreBeforeAnythingIsStopped() throws IOException, InterruptedException {
        var snapshot = host.createSnapshot(BUSY.withKeys(UNDECRYPTABLE_SECRET));
        var before = host.run(PROCESSES);

        var result =
                host.apply("restore", snapshot, "allow=encryption-key-missing").expect(ExitCode.ROLLED_BACK);

        assertThat(result.toString())
                .contains("/registry/secrets/default/bad", "-e allow=encryption-key-missing,trial-failed")
                .doesNotContain("default/good");
        assertThat(host.run(PROCESSES)).isEqualTo(before);
    }

    @Test
    @Tag("thorough")
    void acceptsAFailedTrialByItsCode() throws IOException, InterruptedException {
        var snapshot = host.createSnapshot(BUSY.withKeys(UNDECRYPTABLE_SECRET));

        assertThat(drill(snapshot).expect(ExitCode.CHANGES).toString()).contains("trial-failed");
        assertThat(host.apply("drill", snapshot, "members=1", "allow=trial-failed")
                        .expect(ExitCode.DONE)
                        .toString())
                .contains("trial-found-errors", "/registry/secrets/default/bad");
    }

    @Test
    void recordsTheTrialOfAStoredBackupInTheMetrics() throws IOException, InterruptedException {
        host.createSnapshot(BUSY);
        var store = Files.createDirectory(directory.resolve("store")).toString();
        host.cli()
                .run(host.addEndpointArguments(List.of("backups", "create", store + "/prod", "--allow-unencrypted")))
                .expect(ExitCode.DONE);
        var metrics = directory.resolve("metrics.prom");
        var verify = List.of("backups", "verify", store + "/prod/latest", "--drill", "-e", "members=1");
        var status = List.of("backups", "status", store, "--max-age", "1d", "--metrics", metrics.toString());

        assertThat(host.runCli(verify).expect(ExitCode.DONE).stdout()).contains(PASSED);
        host.cli().run(status).expect(ExitCode.DONE);
        assertThat(metrics)
                .content()
                .contains("api_server_tested{cluster=\"prod\"} 1", "api_server_passed{cluster=\"prod\"} 1");

        var failing = new ArrayList<>(verify);
        failing.addAll(List.of("-e", "work_dir=/proc"));
        assertThat(host.runCli(failing).stderr()).contains("The backup was not marked as failed");
        host.cli().run(status).expect(ExitCode.DONE);
        assertThat(metrics).content().contains("check_passed{cluster=\"prod\",kind=\"drilled\"} 0");

        host.run("mv /usr/bin/nsenter /root");
        try {
            assertThat(host.runCli(verify).expect(ExitCode.DONE).toString())
                    .contains("lacks nsenter", "only etcd was tested");
        } finally {
            host.run("mv /root/nsenter /usr/bin");
        }
        host.cli().run(status).expect(ExitCode.DONE);
        assertThat(metrics)
                .content()
                .contains("api_server_tested{cluster=\"prod\"} 0")
                .doesNotContain("api_server_passed");

        host.run("printf garbage | put /registry/deployments/default/bad");
        try {
            host.cli()
                    .run(host.addEndpointArguments(
                            List.of("backups", "create", store + "/prod", "--allow-unencrypted")))
                    .expect(ExitCode.DONE);
        } finally {
            host.run("ctl del /registry/deployments/default/bad");
        }
        assertThat(host.runCli(verify).expect(ExitCode.CHANGES).toString())
                .contains("/registry/deployments/default/bad");
        host.cli().run(status).expect(ExitCode.DONE);
        assertThat(metrics).content().contains("api_server_passed{cluster=\"prod\"} 0");
    }

    /** No kubelet runs on this host, so a pod is only an object. The stop of a real pod ends with the same deletion. */
    @Test
    void refusesARestoreThatLetsAPodRunTwiceUnlessTheApiIsReadOnly() throws IOException, InterruptedException {
        var pod = """
            create /api/v1/namespaces/default/pods '{"metadata": {"name": "db-0"}, "spec": {"nodeName": "%s",
              "automountServiceAccountToken": false, "containers": [{"name": "c", "image": "i"}],
              "volumes": [{"name": "v", "persistentVolumeClaim": {"claimName": "data"}}]}}'
            """;
        var deletion = "api '/api/v1/namespaces/default/pods/db-0?gracePeriodSeconds=0' -X DELETE\n";
        var snapshot = host.createSnapshot(Case.named("a database").withObjects("""
            create /api/v1/namespaces/default/serviceaccounts '{"metadata": {"name": "default"}}'
            create /api/v1/namespaces/default/persistentvolumeclaims '{"metadata": {"name": "data"}, "spec": {
              "accessModes": ["ReadWriteOnce"], "volumeName": "pv", "resources": {"requests": {"storage": "1Gi"}}}}'
            """ + pod.formatted("first")));
        var plan = directory.resolve("restore.plan").toString();
        host.runCli(List.of("plan", "restore", "-e", "snapshot=" + snapshot, "-o", plan))
                .expect(ExitCode.DONE);
        var before = host.run(PROCESSES);
        host.run(deletion + pod.formatted("second"));

        var refused = host.apply("restore", snapshot).expect(ExitCode.PREFLIGHT);
        var late = host.runCli(List.of("apply", plan, "-y")).expect(ExitCode.ROLLED_BACK);

        assertThat(List.of(refused.stderr(), late.stdout()))
                .allSatisfy(output -> assertThat(output)
                        .contains("default/db-0", "kubectl -n default delete pod/db-0", "-e allow=pod-runs-twice"));
        assertThat(host.run(PROCESSES)).isEqualTo(before);
        var preview = List.of("plan", "restore", "-e", "snapshot=" + snapshot, "-e");
        var accepted = Stream.concat(preview.stream(), Stream.of("allow=pod-runs-twice"));
        assertThat(host.runCli(accepted.toList()).expect(ExitCode.DONE).stderr())
                .contains("warning[pod-runs-twice]", "default/db-0");

        host.run("raise_no_space_alarm");

        var restored = host.apply("restore", snapshot).expect(ExitCode.DONE);
        assertThat(restored.stderr()).contains("warning[pod-runs-twice]", "default/db-0");
        assertThat(host.run("api /api/v1/namespaces/default/pods/db-0")).contains("first");

        // The retained data has the second pod, and the API accepts writes again.
        assertThat(host.runCli(List.of("revert", restored.runId(), "-y", "-e", "allow=snapshot-has-alarms"))
                        .expect(ExitCode.PREFLIGHT)
                        .stderr())
                .contains("error[pod-runs-twice]", "default/db-0", "runbook revert " + restored.runId());
    }

    /** The restore fails after its commit, while it holds the API server. Its trial cannot run, which is only a warning. */
    @Test
    void endsARevertWithAReadyApiServer() throws IOException, InterruptedException {
        var snapshot = host.createSnapshot(BUSY);
        var runbook = Files.writeString(directory.resolve("failing-restore.yml"), """
            hosts: etcd
            inputs: {snapshot: {type: path}}
            steps:
              - preflight: {snapshot: '{{ inputs.snapshot }}'}
              - restore: {snapshot: '{{ inputs.snapshot }}'}
              - stop-apiserver:
              - stop-etcd:
              - switch-data:
              - start-etcd:
              - verify: {etcd: true}
              - commit:
              - command: {argv: [test, -e, /root/repaired], read_only: true}
              - start-apiserver:
            """);
        host.run("ln -s /bin/false /usr/local/bin/unshare");
        CliResult failed;
        try {
            failed = host.apply(runbook.toString(), snapshot).expect(ExitCode.STUCK);
        } finally {
            host.run("rm /usr/local/bin/unshare; touch /root/repaired");
        }

        host.runCli(List.of("revert", failed.runId(), "-y")).expect(ExitCode.DONE);

        host.run("api /readyz");
        assertThat(failed.toString()).contains("trial-skipped", "keeps kube-apiserver stopped");
    }

    /** Each fault appears only when the run needs the tool, so the plan cannot know it. */
    @ParameterizedTest
    @Tag("thorough")
    @MethodSource("listHostFaults")
    void restoresWithAWarningIfTheTrialCannotRun(String tool, String script, String reason)
            throws IOException, InterruptedException {
        var snapshot = host.createSnapshot(Case.named("plain"));
        host.run(
                "cat >/usr/local/bin/%1$s <<'END'\n#!/bin/sh\n%2$s\nexec /usr/bin/%1$s \"$@\"\nEND\nchmod +x /usr/local/bin/%1$s"
                        .formatted(tool, script));
        try {
            assertThat(host.apply("restore", snapshot).expect(ExitCode.DONE).toString())
                    .contains("trial-skipped", reason)
                    .doesNotContain(PASSED);
        } finally {
            host.run("rm /usr/local/bin/" + tool);
        }
    }

    static Stream<String[]> listHostFaults() {
        return Stream.of(
                new String[] {"unshare", "echo unshare: not permitted >&2; exit 1", "not permitted"},
                new String[] {"stat", "case $* in -f*scratch*) echo 5; exit ;; esac", "has 5 MiB free"},
                new String[] {
                    "curl", "case $* in *namespaces?limit=1) echo 500; exit ;; esac", "no API server answers a read"
                },
                new String[] {
                    "systemd-run",
                    // These hosts have no memory controller, so the test kills the server as the kernel would.
                    "case $* in *MemoryMax=*cert-dir*) (until pkill -9 -f '^/usr/local/bin/kube-apiserver.*[-]-cert-dir'; do sleep 0.2; done) >/dev/null 2>&1 & ;; esac",
                    "memory limit"
                });
    }

    @Test
    void removesTheTrialAfterTheControllerIsKilled() throws IOException, InterruptedException {
        var snapshot = host.createSnapshot(BUSY);
        var process = host.cli()
                .start(host.addConnectionArguments(List.of("apply", "restore", "-y", "-e", "snapshot=" + snapshot)));
        var limits = host.run("""
            for _ in $(seq 1200); do
              pid=$(pgrep -f '^/usr/local/bin/kube-apiserver.*[-]-cert-dir') && [ "$(cat /proc/$pid/oom_score_adj)" = 1000 ] && break
              pid=; sleep 0.1
            done
            [ -n "$pid" ] || exit 0
            nsenter -t $pid -n ip -o link show up | cut -d' ' -f2
            tr '\\0' '\\n' </proc/$pid/cmdline | grep etcd-servers
            """);
        var killed = process.signal("KILL").awaitResult(CliRunner.TIMEOUT);
        assertThat(limits.lines()).as("%s", killed).containsExactly("lo:", "--etcd-servers=unix://member:20000");

        host.runCli(List.of("rollback", killed.runId(), "-y")).expect(ExitCode.DONE);

        host.assertNoLeftovers();
    }

    @ParameterizedTest
    @Tag("thorough")
    @MethodSource("listHealthyClusters")
    void passesAHealthyCluster(Case cluster) throws IOException, InterruptedException {
        assertThat(drill(host.createSnapshot(cluster)).expect(ExitCode.DONE).toString())
                .contains(PASSED)
                .doesNotContain("warning");
        assertThat(host.run("cat /var/log/audit.log 2>/dev/null || :")).doesNotContain("runbook-trial");
    }

    static Stream<Case> listHealthyClusters() {
        return Stream.of(
                Case.named("webhooks that fail closed").withObjects(WEBHOOKS),
                Case.named("an aggregated API that shares etcd")
                        .withObjects(AGGREGATED)
                        .withKeys("printf own-format | put /registry/metrics.k8s.io/samples/one"),
                Case.named("a conversion webhook and mixed stored versions")
                        .withObjects(CONVERSION)
                        .withKeys("""
                    get /registry/example.com/widgets/one | sed 's|example.com/v1|example.com/v2|; s/"one"/"two"/' |
                      put /registry/example.com/widgets/two
                    """),
                Case.named("OIDC without anonymous requests")
                        .withFlags(
                                "--oidc-issuer-url=https://login.example.com --oidc-client-id=k --anonymous-auth=false",
                                ""),
                Case.named("an audit log")
                        .withFlags(
                                "--audit-log-path=/var/log/audit.log --audit-policy-file=/etc/kubernetes/audit.yaml",
                                "printf '%s\\n' 'apiVersion: audit.k8s.io/v1' 'kind: Policy' 'rules: [level: Metadata]' >/etc/kubernetes/audit.yaml"),
                Case.named("a second etcd")
                        .withFlags(
                                "--etcd-servers-overrides=/configmaps#http://127.0.0.1:2382",
                                "start_etcd second-etcd 2382 /root/second"),
                Case.named("another prefix, JSON and the encryption of everything")
                        .withFlags(
                                "--etcd-prefix=/clusters/prod --storage-media-type=application/json " + ENCRYPTION,
                                ENCRYPTION_FILE.formatted("'*.*'"))
                        .withObjects(SECRET + CONVERSION),
                Case.named("an alpha API behind repeated flags")
                        .withFlags(
                                "--feature-gates=MutatingAdmissionPolicy=true --feature-gates=APIResponseCompression=false"
                                        + " --runtime-config=admissionregistration.k8s.io/v1beta1=true --runtime-config=batch/v1=false",
                                "")
                        .withObjects("""
                            create /apis/admissionregistration.k8s.io/v1beta1/mutatingadmissionpolicybindings \\
                              '{"metadata": {"name": "one"}, "spec": {"policyName": "none"}}'
                            """),
                Case.named("two address families, and no RBAC objects for the trial's user")
                        .withFlags(
                                "--service-cluster-ip-range=172.30.0.0/24,fd00::/112 --service-node-port-range=80-90",
                                "")
                        .withObjects("""
                            create /api/v1/namespaces/default/services '{"metadata": {"name": "web"}, "spec": {"type": "NodePort",
                              "ipFamilyPolicy": "RequireDualStack", "ports": [{"port": 80, "nodePort": 85}]}}'
                            """),
                Case.named("several pages, and resources with unusual directories")
                        .withObjects(CONVERSION + """
                    for i in $(seq 30); do
                      { printf '{"metadata": {"name": "c%s"}, "data": {"continue": "' $i; printf %0900000d 0; printf '"}}'; } >/root/big
                      create /api/v1/namespaces/default/configmaps @/root/big
                    done
                    create /apis/networking.k8s.io/v1/namespaces/default/ingresses \\
                      '{"metadata": {"name": "i"}, "spec": {"defaultBackend": {"service": {"name": "s", "port": {"number": 80}}}}}'
                    create /api/v1/namespaces/default/replicationcontrollers '{"metadata": {"name": "r"}, "spec": {"template": {
                      "metadata": {"labels": {"a": "b"}}, "spec": {"containers": [{"name": "c", "image": "i"}]}}}}'
                    create /api/v1/nodes '{"metadata": {"name": "n"}}'
                    """));
    }

    @Test
    @Tag("thorough")
    void passesASnapshotOfThePreviousMinorVersion() throws IOException, InterruptedException {
        Path snapshot;
        host.installApiServer(
                "$(" + CliRunner.shippedRunbook("../fleet/images/get-kubernetes") + " 1.33.4)/kube-apiserver");
        try {
            snapshot = host.createSnapshot(BUSY);
        } finally {
            host.installApiServer("$(command -v kube-apiserver)");
        }

        assertThat(drill(snapshot).expect(ExitCode.DONE).toString())
                .contains(PASSED)
                .doesNotContain("warning");
    }

    /** The drill must fail, and a restore must leave the running cluster alone. */
    @ParameterizedTest
    @Tag("thorough")
    @MethodSource({"listSpoiledSnapshots", "listIndependentlySpoiledSnapshots"})
    void reportsASpoiledSnapshot(Case spoiled) throws IOException, InterruptedException {
        var snapshot = host.createSnapshot(spoiled);

        var drilled = drill(snapshot);
        var restored = host.apply("restore", snapshot);

        assertThat(drilled.toString())
                .containsPattern("trial-(failed|found-errors)")
                .doesNotContain(PASSED, CANARY);
        drilled.expect(ExitCode.CHANGES);
        assertThat(restored.exitCode())
                .as("%s", restored)
                .isIn(ExitCode.PREFLIGHT.number(), ExitCode.ROLLED_BACK.number());
        host.run("api /readyz");
    }

    /** Someone who had not seen the code chose these cases. They share one healthy cluster. */
    static Stream<Case> listIndependentlySpoiledSnapshots() {
        var healthy = Case.named("healthy")
                .withFlags(ENCRYPTION, ENCRYPTION_FILE.formatted("secrets"))
                .withObjects(SECRET + """
            pod='"containers": [{"name": "c", "image": "i"}]'
            create /apis/batch/v1/namespaces/default/jobs '{"metadata": {"name": "a"}, "spec": {"template": {"spec": {"restartPolicy": "Never", '"$pod"'}}}}'
            create /apis/apps/v1/namespaces/default/deployments '{"metadata": {"name": "a"}, "spec": {
              "selector": {"matchExpressions": [{"key": "app", "operator": "Exists"}]},
              "template": {"metadata": {"labels": {"app": "a"}}, "spec": {'"$pod"'}}}}'
            create /apis/networking.k8s.io/v1/namespaces/default/networkpolicies '{"metadata": {"name": "aaaa"}, "spec": {"podSelector": {}}}'
            create /api/v1/namespaces/default/configmaps '{"metadata": {"name": "a"}, "data": {"mode": "fast"}}'
            create /apis/apps/v1/namespaces/default/controllerrevisions '{"metadata": {"name": "a"}, "revision": 1, "data": {"marker":"one"}}'
            schema='"served": true, "schema": {"openAPIV3Schema": {"type": "object", "properties": {"owner": {"type": "string"}}}}'
            define() { # plural kind further-versions conversion
              create /apis/apiextensions.k8s.io/v1/customresourcedefinitions '{"metadata": {"name": "'$1'.example.com"},
                "spec": {"group": "example.com", "scope": "Cluster", "names": {"plural": "'$1'", "kind": "'$2'"},
                  "versions": [{"name": "v1", "storage": true, '"$schema}$3]$4}}"
            }
            define gadgets Gadget '' ''
            define gizmos Gizmo ', {"name": "v1beta1", "storage": false, '"$schema}" ', "conversion": {"strategy": "Webhook", "webhook": {
              "conversionReviewVersions": ["v1"], "clientConfig": {"service": {"namespace": "default", "name": "uninstalled"}}}}'
            """);
        var functions = """
            edit() { get /registry/$1 | LC_ALL=C sed "$2" | put /registry/$1; }
            store() { # key api-version kind fields
              printf '{"apiVersion": "%s", "kind": "%s", "metadata": {"name": "a"%s}%s}' $2 $3 \\
                "$(case $1 in */default/*) echo ', "namespace": "default"' ;; esac)" "${4:-}" | put /registry/$1
            }
            """;
        return """
            a retired key | edit secrets/default/good s/:key1:/:key0:/
            a ConfigMap from a KMS provider | printf 'k8s:enc:kms:v2:old:\\\\012\\\\002ab' | put /registry/configmaps/default/b
            a truncated value | get /registry/jobs/default/a | head -c 150 | put /registry/jobs/default/a
            a removed API version | store resourceclaimtemplates/default/a resource.k8s.io/v1alpha2 ResourceClaimTemplate
            a Service under the key of a StatefulSet | get /registry/services/specs/default/kubernetes | put /registry/statefulsets/default/kubernetes
            an invalid quantity | store limitranges/default/a v1 LimitRange ', "spec": {"limits": [{"type": "Container", "max": {"memory": "2GB"}}]}'
            an Event of zeros | head -c 256 /dev/zero | put /registry/events/default/a
            a version that the definition has lost | store example.com/gadgets/a example.com/v1alpha1 Gadget
            a custom resource without a definition | store backup.example.com/schedules/default/a backup.example.com/v1 Schedule
            an unusable definition without objects | edit apiextensions.k8s.io/customresourcedefinitions/gadgets.example.com 's|"owner":{"type":"string"}|"owner":{"$ref":"#/owner"}|g'
            a conversion webhook without a Service | store example.com/gizmos/a example.com/v1 Gizmo
            a name that differs from the key | edit networkpolicies/default/aaaa s/aaaa/bbbb/g
            managed fields that are not JSON | edit configmaps/default/a 's/"f:data":/"f:data";/g'
            raw data that is not JSON | edit controllerrevisions/default/a 's/"marker":/"marker";/g'
            an invalid selector | edit deployments/default/a s/Exists/exists/g
            """.lines().map(line -> line.split(" \\| ", 2)).map(
                words -> new Case(words[0], healthy.flags(), healthy.files(), healthy.objects(), functions + words[1]));
    }

    static Stream<Case> listSpoiledSnapshots() {
        return Stream.of(
                Case.named("a role").withKeys("printf garbage | put /registry/clusterroles/bad"),
                Case.named("a definition")
                        .withKeys(
                                "printf garbage | put /registry/apiextensions.k8s.io/customresourcedefinitions/bad.example.com"),
                Case.named("an APIService")
                        .withKeys("printf garbage | put /registry/apiregistration.k8s.io/apiservices/v1.bad"),
                Case.named("the allocated node ports")
                        .withKeys("printf garbage | put /registry/ranges/servicenodeports"),
                Case.named("a policy that refuses the repair of a deleted role")
                        .withObjects("""
                    policies=/apis/admissionregistration.k8s.io/v1/validatingadmissionpolic
                    create ${policies}ies '{"metadata": {"name": "no"}, "spec": {"validations": [{"expression": "false"}], "matchConstraints":
                      {"resourceRules": [{"apiGroups": ["*"], "apiVersions": ["*"], "operations": ["CREATE"], "resources": ["clusterroles"]}]}}}'
                    create ${policies}ybindings '{"metadata": {"name": "no"}, "spec": {"policyName": "no", "validationActions": ["Deny"]}}'
                    """)
                        .withKeys("ctl del /registry/clusterroles/view"),
                Case.named("a key that no URL leads to").withKeys("printf garbage | put /registry/jobs/a/b/c"),
                Case.named("an object of another kind")
                        .withKeys("get /registry/namespaces/default | put /registry/cronjobs/default/bad"),
                Case.named("an object without a name").withKeys("""
                    printf '{"apiVersion": "apps/v1", "kind": "DaemonSet", "metadata": {}}' | put /registry/daemonsets/default/bad
                    """),
                Case.named("an object that cannot be encoded as JSON")
                        .withObjects("""
                    create /apis/apps/v1/namespaces/default/controllerrevisions '{"metadata": {"name": "a"}, "revision": 1, "data": {"x":"mark"}}'
                    """)
                        .withKeys("""
                    get /registry/controllerrevisions/default/a | sed 's/"mark"}/"mark"]/' | put /registry/controllerrevisions/default/b
                    """),
                Case.named("the last page of a custom resource")
                        .withObjects(CONVERSION)
                        .withKeys("""
                    for i in $(seq 30); do
                      printf '{"apiVersion": "example.com/v1", "kind": "Widget", "metadata": {"name": "w%s"}, "x": "%0900000d"}' $i 0 |
                        put /registry/example.com/widgets/w$i
                    done
                    printf garbage | put /registry/example.com/widgets/z
                    """),
                Case.named("the last page of a built-in resource").withKeys("""
                    for i in $(seq 30); do
                      printf '{"apiVersion": "v1", "kind": "ConfigMap", "metadata": {"name": "c%s", "namespace": "default"}, "data": {"x": "%0900000d"}}' $i 0 |
                        put /registry/configmaps/default/c$i
                    done
                    printf garbage | put /registry/configmaps/z/z
                    """));
    }
}
