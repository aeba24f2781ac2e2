package dev.runbook.etcd.operations.encryption;

import static dev.runbook.etcd.cluster.facts.ControlPlaneComponent.API_SERVER;

import dev.runbook.api.action.Action;
import dev.runbook.api.action.ActionExecutionPhase;
import dev.runbook.api.action.PathAction;
import dev.runbook.api.action.Probe;
import dev.runbook.api.action.SystemdUnitAction;
import dev.runbook.api.action.WaitForProbeAction;
import dev.runbook.api.model.PathAttributes;
import dev.runbook.api.model.PathState;
import dev.runbook.api.step.FactRequest;
import dev.runbook.api.step.HostStateFlag;
import dev.runbook.api.step.StepPlan;
import dev.runbook.etcd.cluster.availability.RollingRestart;
import dev.runbook.etcd.cluster.components.ApiServerAddress;
import dev.runbook.etcd.cluster.components.StaticPodRestart;
import dev.runbook.etcd.cluster.facts.ApiServerFacts;
import dev.runbook.etcd.cluster.facts.ControlPlaneComponent;
import dev.runbook.etcd.cluster.facts.EncryptionConfigFile;
import dev.runbook.etcd.cluster.facts.HostFacts;
import dev.runbook.etcd.cluster.model.EtcdConnectionConfig;
import dev.runbook.etcd.cluster.planning.ActionListBuilder;
import dev.runbook.etcd.cluster.planning.ControlPlaneContext;
import dev.runbook.etcd.cluster.planning.RunDirectories;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * The API server of one host, with the facts that a key rotation needs.
 *
 * @param path the path of the EncryptionConfiguration on the host
 * @param configuration the content of that file before the run
 */
record EncryptingApiServer(
        ControlPlaneContext context, String path, RotatableConfiguration configuration, ApiServerStorage storage) {
    private static final String GROUP = "kube_control_plane";

    /** The time for which a check is retried if etcd or the API server does not respond. */
    private static final Duration CHECK_TIMEOUT = Duration.ofMinutes(1);

    /** Plans a step with the host's API server, or fails if the key of that API server cannot be rotated safely. */
    static StepPlan plan(ControlPlaneContext context, Function<EncryptingApiServer, StepPlan> step) {
        var facts = context.facts();
        var address = ApiServerAddress.of(facts);
        if (address.isEmpty()) {
            return context.createPlanningFailure(
                    "cannot-rotate-key",
                    "no API server runs on this host as a static pod or as kube-apiserver.service",
                    "correct the " + GROUP + " group. For a distribution such as K3s, use its own key rotation");
        }
        if (facts.encryption().isEmpty()) {
            return context.createPlanningFailure(
                    "cannot-rotate-key",
                    "the API server has no --encryption-provider-config that names a file on this host",
                    "enable encryption first; see https://kubernetes.io/docs/tasks/administer-cluster/encrypt-data/");
        }
        var path = facts.encryption().get().path();
        EncryptingApiServer server;
        try {
            server = new EncryptingApiServer(context, path, readConfiguration(facts), findStorage(facts));
        } catch (IllegalArgumentException e) {
            return context.createPlanningFailure(
                    "cannot-rotate-key",
                    "cannot rotate the keys in " + path + ": " + e.getMessage(),
                    "see the supported configurations in docs/how-to/rotate-the-encryption-key.md");
        }
        return server.findExcludedHosts().or(server::findSeparateStorage).orElseGet(() -> step.apply(server));
    }

    static RotatableConfiguration readConfiguration(HostFacts host) {
        return RotatableConfiguration.parse(host.encryption()
                .flatMap(EncryptionConfigFile::text)
                .orElseThrow(() ->
                        new IllegalArgumentException("the file is unreadable, or the facts come from a facts file"))
                .reveal());
    }

    /** Returns the etcd members and the key prefix in the API server's flags. */
    static ApiServerStorage findStorage(HostFacts host) {
        var server = ApiServerFacts.of(host).orElseThrow();
        var tls = server.findEtcdTlsFiles();
        var endpoints = Stream.of(server.flag("etcd-servers").orElse("").split(",", -1))
                .flatMap(url -> EtcdConnectionConfig.fromUrl(url, Optional.of(tls)).stream())
                .toList();
        return new ApiServerStorage(endpoints, server.keyPrefix());
    }

    /** Requests the owner and mode of the configuration. Its content is left out, because a plan must not hold it. */
    static List<FactRequest> requestFileAttributes(HostFacts host) {
        return host.encryption().stream()
                .<FactRequest>map(file -> new FactRequest.PathRequest(file.path(), false))
                .toList();
    }

    /** Returns the name of the run's new key. No earlier key has that name, so the prefix of a value identifies its key. */
    String newKeyName() {
        return "key-" + context.run().id();
    }

    private Optional<StepPlan> findExcludedHosts() {
        var cluster = context.cluster();
        var excluded = new LinkedHashSet<>(cluster.hostsInGroup(GROUP));
        excluded.addAll(cluster.findUnreachableInGroup(GROUP));
        cluster.hosts().values().stream()
                .filter(host -> ApiServerFacts.of(host).isPresent())
                .forEach(host -> excluded.add(host.host()));
        context.stepHosts().forEach(excluded::remove);
        return excluded.isEmpty()
                ? Optional.empty()
                : Optional.of(context.createPlanningFailure(
                        "host-required",
                        "a key rotation must change every API server, but this step leaves out "
                                + String.join(", ", excluded),
                        "list every API server in the " + GROUP
                                + " group, and run the step on the whole group, outside of a serial block"));
    }

    /** Refuses if encrypted values may be stored where the check for the old key would not find them. */
    private Optional<StepPlan> findSeparateStorage() {
        var overrides = ApiServerFacts.of(context.facts()).flatMap(server -> server.flag("etcd-servers-overrides"));
        // An override has the form GROUP/RESOURCE#URL;URL.
        var elsewhere = Stream.of(overrides.orElse("").split(",", -1))
                .map(override -> override.split("[/#]", 3))
                .filter(parts -> parts.length == 3 && configuration.encrypts(parts[0], parts[1]))
                .map(parts -> parts[1])
                .toList();
        if (elsewhere.isEmpty() && !storage.endpoints().isEmpty()) {
            return Optional.empty();
        }
        return Optional.of(context.createPlanningFailure(
                "cannot-rotate-key",
                elsewhere.isEmpty()
                        ? "the API server's --etcd-servers has no http or https URL"
                        : "--etcd-servers-overrides stores the encrypted resource " + String.join(", ", elsewhere)
                                + " in another etcd cluster",
                "rotate the key manually, because this run could not check which values still need the old key"));
    }

    /** Refuses a step whose place in the runbook is unsafe. Unlike a lint rule, this check cannot be suppressed. */
    StepPlan refuseOrder(String reason) {
        return context.createPlanningFailure(
                "unsafe-key-rotation",
                reason,
                "keep the order of the steps that `runbook show rotate-encryption-key` prints, and add no commit step"
                        + " before them");
    }

    boolean isCommitted() {
        return context.isStateFlagSetByEarlierStep(HostStateFlag.COMMITTED);
    }

    /** Returns the reason why a probe failed when the facts were gathered. */
    Optional<String> findFailureAtPlanning(Probe probe) {
        return context.cluster().forSteps().versions().findProbeFailure(context.host(), probe);
    }

    Action check(Probe probe) {
        return new WaitForProbeAction(probe, context.timeoutOrDefault(CHECK_TIMEOUT), ActionExecutionPhase.FORWARD);
    }

    Action checkProcess() {
        return new WaitForProbeAction(
                new Probe.ProcessLoadedFileProbe(API_SERVER, "encryption-provider-config", path),
                Duration.ofSeconds(5),
                ActionExecutionPhase.FORWARD);
    }

    Action checkNoOtherApiServer() {
        return check(new NoOtherApiServerProbe(
                storage,
                context.streamTargetHostFacts()
                        .flatMap(host -> ApiServerFacts.of(host).stream())
                        .flatMap(server -> server.resolveAddresses().stream())
                        .toList()));
    }

    /** Returns the owner and mode of the configuration, or empty if the path is not a regular file. */
    Optional<PathAttributes> findAttributes() {
        return context.predictedHostState().findPathState(path).flatMap(PathState::findAttributes);
    }

    /** Adds the actions that stage a changed configuration, and returns the action that installs it at the target. */
    Action stage(ActionListBuilder actions, StageEncryptionConfig.KeyChange change, String target) {
        var peers = new HashMap<String, String>();
        context.streamTargetHostFacts()
                .filter(host -> !host.host().equals(context.host()))
                .forEach(host -> host.encryption().ifPresent(file -> peers.put(host.host(), file.path())));
        var directory = RunDirectories.getParentPath(target) + "/.runbook-"
                + context.run().id();
        var staged = actions.prepareWorkPath(directory, target);
        actions.add(
                new StageEncryptionConfig(path, staged, findAttributes().orElseThrow(), change, newKeyName(), peers));
        return PathAction.install(staged, target);
    }

    /**
     * Returns the given actions, followed by a change of the configuration and a verified restart of the API server. A
     * rollback restores the file, and then restarts the API server again.
     */
    List<Action> changeAndRestart(ActionListBuilder actions, StageEncryptionConfig.KeyChange change) {
        actions.add(checkNoOtherApiServer());
        var install = stage(actions, change, path);
        var restart = new ActionListBuilder(actions.predictedHostState());
        if (context.facts().manifest(API_SERVER).isPresent()) {
            new StaticPodRestart(
                            context,
                            List.of(API_SERVER),
                            RollingRestart.API_SERVER_GRACE,
                            context.timeoutOrDefault(Duration.ofMinutes(3)))
                    .restartWithManifestChange(restart, () -> restart.add(install));
        } else {
            var unit = ControlPlaneComponent.unitName(API_SERVER);
            restart.add(new SystemdUnitAction.RestartUnit(unit, ActionExecutionPhase.BACKWARD));
            restart.add(install);
            restart.add(new SystemdUnitAction.RestartUnit(unit));
        }
        RollingRestart.addHealthChecks(context, restart.toList()).forEach(actions::add);
        actions.add(checkProcess());
        return actions.toList();
    }

    ActionListBuilder newActionList() {
        return new ActionListBuilder(context.predictedHostState());
    }
}
