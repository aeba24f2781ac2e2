package dev.runbook.cli.history;

import com.google.common.net.HostAndPort;
import dev.runbook.api.action.NodeUnreachableException;
import dev.runbook.api.model.Problem;
import dev.runbook.api.model.SuggestedCommand;
import dev.runbook.cli.inventory.ClusterSession;
import dev.runbook.cli.options.ConfirmOptions;
import dev.runbook.cli.options.OptionValues;
import dev.runbook.cli.terminal.ExitCode;
import dev.runbook.cli.terminal.Terminal;
import dev.runbook.engine.controller.caller.UsageException;
import dev.runbook.engine.transport.shell.PemFileReader;
import dev.runbook.engine.transport.shell.RemoteShellNode;
import dev.runbook.etcd.backup.catalog.BackupJsonOutput;
import dev.runbook.etcd.cluster.components.EtcdServersFlag;
import dev.runbook.etcd.cluster.facts.ApiServerFacts;
import dev.runbook.etcd.cluster.facts.ClusterFacts;
import dev.runbook.etcd.cluster.model.KubeadmFiles;
import dev.runbook.etcd.cluster.planning.SuggestedCommands;
import dev.runbook.etcd.objects.undelete.ApiClient;
import dev.runbook.etcd.objects.undelete.Kubeconfig;
import dev.runbook.etcd.objects.undelete.ObjectResult;
import dev.runbook.etcd.objects.undelete.PlannedObject;
import dev.runbook.etcd.objects.undelete.UndeleteException;
import dev.runbook.etcd.objects.undelete.UndeleteExecutor;
import dev.runbook.etcd.objects.undelete.UndeletePlan;
import dev.runbook.etcd.objects.undelete.UndeleteRisk;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The options and the steps that the commands share which write objects through an API server. */
final class ApiWriteOptions {
    /** Since Kubernetes 1.29, kubeadm's admin.conf has its permissions only through this binding. */
    private static final String ADMIN_BINDING = "kubeadm:cluster-admins";

    /** Whether {@link #connect} had to use the credentials that bypass authorization. */
    private boolean usesSuperAdmin;

    private final Set<UndeleteRisk> risks = EnumSet.noneOf(UndeleteRisk.class);

    @Option(
            names = "--allow",
            paramLabel = "CODE",
            split = ",",
            description = "Accept a risk for which --yes refuses the plan. The error names the code.")
    List<String> allowed = new ArrayList<>();

    @Option(names = "--dry-run", description = "Show the objects that would be restored, without changing anything.")
    boolean dryRun;

    @Mixin
    ConfirmOptions confirm = new ConfirmOptions();

    @Option(
            names = "--kubeconfig",
            paramLabel = "FILE",
            description =
                    "The kubeconfig file of the cluster. Default: with -i, admin.conf on a control plane host, over SSH. Otherwise, $KUBECONFIG or ~/.kube/config.")
    @Nullable
    Path kubeconfig;

    @Option(
            names = "--context",
            paramLabel = "NAME",
            description = "The kubeconfig context to use. Default: the current context.")
    @Nullable
    String context;

    @Option(
            names = "--wait",
            paramLabel = "DURATION",
            description =
                    "How long to wait for restored workloads and PersistentVolumeClaims to become ready. Use 0s to"
                            + " skip waiting (default: 2m).")
    String wait = "2m";

    @Option(
            names = "--drop-unknown-fields",
            description =
                    "Drop any fields that runbook or the API server does not recognize, and restore the rest of each"
                            + " object.")
    boolean dropUnknownFields;

    /** Connects to an API server on the hosts, unless the user selected a kubeconfig or no host has a usable one. */
    ApiClient connect(Terminal terminal, Optional<ClusterSession> session) throws UndeleteException, UsageException {
        parseWait();
        var codes = Stream.of(UndeleteRisk.values()).map(UndeleteRisk::code).toList();
        if (!codes.containsAll(allowed)) {
            throw new UsageException("--allow accepts only " + String.join(", ", codes));
        }
        if (session.isPresent() && kubeconfig == null && context == null) {
            var admin = connectToAnyHost(terminal, session.get(), KubeadmFiles.ADMIN);
            if (admin.isPresent()) {
                if (!admin.get().isForbidden()) {
                    return admin.get();
                }
                admin.get().close();
                usesSuperAdmin = true;
                return connectToAnyHost(terminal, session.get(), KubeadmFiles.SUPER_ADMIN)
                        .orElseThrow(
                                () -> new UsageException(
                                        "admin.conf has lost its permissions, which come from the ClusterRoleBinding "
                                                + ADMIN_BINDING
                                                + ", and no host has a usable super-admin.conf; add the host on which the cluster was created to the inventory, or pass --kubeconfig with the credentials of another administrator"));
            }
        }
        if (session.isPresent() && hasObsoleteApiServer(session.get().facts())) {
            if (kubeconfig == null && context == null) {
                throw new UsageException(
                        "no API server that uses only the current etcd cluster could be reached, and the default kubeconfig may lead to the obsolete one; pass --kubeconfig with a file that names such an API server. Alternatively, "
                                + SuggestedCommands.adviseOnOtherSides(
                                        session.get().facts()));
            }
            addRisk(UndeleteRisk.OBSOLETE_API_SERVER);
            terminal.printNote(
                    "warning: some API servers use the obsolete etcd cluster. Check that your kubeconfig leads to none of them.");
        }
        return ApiClient.create(new Kubeconfig(
                Optional.ofNullable(kubeconfig),
                Optional.ofNullable(context),
                terminal.environment().variables(),
                terminal.environment().directory(),
                terminal.environment().err()));
    }

    private static boolean hasObsoleteApiServer(ClusterFacts cluster) {
        return cluster.hosts().values().stream().anyMatch(host -> EtcdServersFlag.usesObsoleteMember(cluster, host));
    }

    private static Optional<ApiClient> connectToAnyHost(Terminal terminal, ClusterSession session, String file) {
        for (var host : session.facts().hosts().values()) {
            var client = ApiServerFacts.of(host)
                    .filter(_ -> !EtcdServersFlag.usesObsoleteMember(session.facts(), host))
                    .flatMap(server -> connectOverSsh(terminal, session.fleet().node(host.host()), server, file));
            if (client.isPresent()) {
                return client;
            }
        }
        return Optional.empty();
    }

    private static Optional<ApiClient> connectOverSsh(
            Terminal terminal, dev.runbook.engine.transport.Node node, ApiServerFacts server, String file) {
        if (!(node instanceof RemoteShellNode host)) {
            return Optional.empty();
        }
        try {
            var credentials = String.join(
                    "", new PemFileReader(host).readPemFiles(List.of(file)).values());
            var tunnel = host.getOrOpenTunnel(
                    server.flag("bind-address")
                            .filter(address -> !address.matches("[0.:]+"))
                            .orElse("127.0.0.1"),
                    server.flag("secure-port")
                            .filter(port -> port.matches("[0-9]{1,5}"))
                            .map(Integer::parseInt)
                            .orElse(6443));
            var client = ApiClient.createForHost(
                    host.name(), credentials, HostAndPort.fromParts(tunnel.host(), tunnel.port()));
            if (client.isResponding()) {
                return Optional.of(client);
            }
            client.close();
            terminal.printNote(
                    "Skipping the API server on " + host.name() + ", which does not respond or does not accept "
                            + Path.of(file).getFileName());
        } catch (IOException | NodeUnreachableException e) {
            terminal.printNote("Skipping the API server on " + host.name() + ": " + e.getMessage());
        }
        return Optional.empty();
    }

    /** Returns the options that a suggested command needs to write to the same cluster in the same way. */
    List<String> toArguments() {
        var arguments = new ArrayList<String>();
        if (kubeconfig != null) {
            arguments.add("--kubeconfig=" + kubeconfig);
        }
        if (context != null) {
            arguments.add("--context=" + context);
        }
        if (dropUnknownFields) {
            arguments.add("--drop-unknown-fields");
        }
        return arguments;
    }

    void addRisk(UndeleteRisk risk) {
        risks.add(risk);
    }

    private List<Problem> explainRisks() {
        var accepting = SuggestedCommand.repeatWith()
                .with("--allow", risks.stream().map(UndeleteRisk::code).collect(Collectors.joining(",")));
        var hint = "read the warnings above. If the plan is right, run " + accepting.inBackticks();
        return risks.stream()
                .map(risk -> Problem.onCommandLine(risk.code(), risk.summary(), hint))
                .toList();
    }

    private Duration parseWait() throws UsageException {
        return OptionValues.parseDuration("--wait", wait, "5m");
    }

    ExitCode confirmAndExecute(Terminal terminal, UndeletePlan plan, ApiClient client)
            throws IOException, UsageException, InterruptedException {
        return confirmAndExecute(terminal, plan, client, List.of());
    }

    /** Shows a plan and executes it. The lines of {@code footer} follow both the plan and the result. */
    ExitCode confirmAndExecute(Terminal terminal, UndeletePlan plan, ApiClient client, List<String> footer)
            throws IOException, UsageException, InterruptedException {
        terminal.printLines(UndeleteOutputFormatter.formatPlan(plan));
        if (usesSuperAdmin) {
            terminal.println(
                    "warning: admin.conf has lost its permissions"
                            + (client.hasClusterRoleBinding(ADMIN_BINDING)
                                    ? ""
                                    : ", because the ClusterRoleBinding " + ADMIN_BINDING + " is missing")
                            + ". This plan was made with the host's super-admin.conf, which bypasses authorization. If you confirm, the objects are written with it too");
        }
        terminal.printLines(footer);
        var changes = plan.objectsToChange().stream()
                .map(planned -> planned.object().toString())
                .toList();
        risks.addAll(plan.risks());
        risks.removeIf(risk -> allowed.contains(risk.code()));
        if (changes.isEmpty()) {
            // The other risks can also hide an object that needs a change.
            risks.remove(UndeleteRisk.UNMATCHED_EXCLUDE);
        }
        if (confirm.assumeYes && !dryRun && !risks.isEmpty()) {
            terminal.printProblems(explainRisks());
            terminal.println("Nothing was changed.");
            return ExitCode.PREFLIGHT;
        }
        if (dryRun || (changes.isEmpty() && !plan.hasBlockedObjects())) {
            terminal.println(
                    changes.isEmpty() && !plan.hasBlockedObjects()
                            ? "There is nothing to restore."
                            : "Nothing was changed.");
            terminal.emitJson(new BackupJsonOutput.UndeleteResult(changes, !dryRun, List.of()));
            return plan.hasBlockedObjects() ? ExitCode.STUCK : ExitCode.DONE;
        }
        boolean deletes = plan.objects().stream().anyMatch(planned -> planned.action() == PlannedObject.Action.DELETE);
        if (!changes.isEmpty()
                && !confirm.assumeYes
                && !terminal.confirm((usesSuperAdmin ? "Use super-admin.conf to restore" : "Restore")
                        + " the objects marked with + or ~" + (deletes ? ", and delete those marked with x?" : "?"))) {
            terminal.println("Nothing was changed.");
            return ExitCode.BAD_INPUT;
        }
        terminal.environment().hosts().markChanged();
        var results = new ArrayList<>(UndeleteExecutor.execute(plan, client, parseWait(), terminal::printNote));
        plan.unrecoverable()
                .forEach((object, obstacle) ->
                        results.add(new ObjectResult(object, ObjectResult.Outcome.FAILED, obstacle.reason())));
        terminal.printLines(UndeleteOutputFormatter.formatResults(results));
        terminal.printLines(footer);
        boolean isComplete = UndeleteOutputFormatter.areAllSuccessful(results);
        terminal.emitJson(new BackupJsonOutput.UndeleteResult(
                changes,
                isComplete,
                results.stream()
                        .map(result -> new BackupJsonOutput.UndeletedObject(
                                result.object(),
                                UndeleteOutputFormatter.formatOutcome(result.outcome()),
                                result.reason()))
                        .toList()));
        return isComplete ? ExitCode.DONE : ExitCode.STUCK;
    }
}
