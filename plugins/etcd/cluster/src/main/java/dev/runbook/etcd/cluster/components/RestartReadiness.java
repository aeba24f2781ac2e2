package dev.runbook.etcd.cluster.components;

import dev.runbook.api.facts.SystemdUnitFacts;
import dev.runbook.api.model.PredictedHostState;
import dev.runbook.api.model.Problem;
import dev.runbook.etcd.cluster.facts.CertificateFile;
import dev.runbook.etcd.cluster.facts.ControlPlaneComponent;
import dev.runbook.etcd.cluster.facts.HostFacts;
import dev.runbook.etcd.cluster.facts.StartupPrerequisite;
import dev.runbook.etcd.cluster.model.StartupRequirement;
import dev.runbook.etcd.cluster.model.StartupRequirement.RequiredConnection;
import dev.runbook.etcd.cluster.model.StartupRequirement.RequiredTlsFile;
import dev.runbook.etcd.cluster.planning.ControlPlaneContext;
import dev.runbook.etcd.core.config.SystemdUnit;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** Decides which unmet startup prerequisites remain at a step, after the repairs of the earlier steps. */
public record RestartReadiness(ControlPlaneContext context) {
    public static final String CODE = "cannot-restart";

    /** Returns the unmet prerequisites of a host that no earlier step may have repaired. */
    public List<StartupPrerequisite> listRemainingFaults(HostFacts host) {
        return host.listUnmetPrerequisites().stream()
                .filter(unmet -> !mayBeRepaired(host, unmet.requirement()))
                .toList();
    }

    private boolean mayBeRepaired(HostFacts host, StartupRequirement need) {
        PredictedHostState state = context.getPredictedStateOf(host.host());
        if (state.hasUntrackedChanges()) {
            return true;
        }
        if (need instanceof RequiredConnection connection) {
            Optional<HostFacts> server = findFaultyServer(connection);
            if (server.isPresent()) {
                return listFileFaults(server.get()).stream()
                        .allMatch(fault -> mayBeRepaired(server.get(), fault.requirement()));
            }
        }
        boolean isRenewed = false;
        for (CertificateFile file : context.cluster().forSteps().certificates()) {
            if (file.renewal().isPresent() && state.files().changedPaths().contains(file.path())) {
                if (host.findFaultRepairedByRenewal(file).filter(need::equals).isPresent()) {
                    return true;
                }
                isRenewed |= need.listFiles().contains(file.path());
            }
        }
        // A renewal keeps the key, the subject and the issuer, but it can add a name that a setting advertises.
        if (isRenewed) {
            return need instanceof StartupRequirement.RequiredSetting;
        }
        return isAffected(host, need, state.files().changedPaths());
    }

    /** Returns whether one of the changed paths is a file of a requirement, or a directory above such a file. */
    public static boolean isAffected(HostFacts host, StartupRequirement need, Collection<String> changedPaths) {
        boolean hasDropIns = need instanceof StartupRequirement.RequiredKubeletSettings;
        for (String file : listFiles(host, need)) {
            for (String path : List.of(file, host.resolvePath(file))) {
                if (changedPaths.stream()
                        .anyMatch(changed -> (path + "/").startsWith(changed + "/")
                                || (hasDropIns && changed.startsWith(path + "/")))) {
                    return true;
                }
            }
        }
        return false;
    }

    /** A unit depends on its own files, on its binary, and on the files with the flags that the binary must accept. */
    private static List<String> listFiles(HostFacts host, StartupRequirement need) {
        if (need instanceof StartupRequirement.RequiredKubeletSettings) {
            // A flag or another version of the binary can also make the settings valid.
            var unit = new StartupRequirement.RequiredUnit(
                    need.component(), ControlPlaneComponent.KUBELET_UNIT, List.of("--config"));
            return Stream.concat(need.listFiles().stream(), listFiles(host, unit).stream())
                    .toList();
        }
        if (!(need instanceof StartupRequirement.RequiredUnit required)) {
            return need.listFiles();
        }
        SystemdUnitFacts unit = host.units().get(required.unit());
        if (unit == null) {
            return List.of();
        }
        List<String> files = new ArrayList<>(unit.listUnitsIn("FragmentPath"));
        files.addAll(unit.listUnitsIn("DropInPaths"));
        SystemdUnit.tryParseSystemctlShowOutput(unit.formatProperties()).ifPresent(service -> {
            files.add(service.expandCommand(Map.of()).getFirst());
            if (!required.flags().isEmpty()) {
                service.environmentFiles().forEach(file -> files.add(file.path()));
            }
        });
        return List.copyOf(files);
    }

    /** Returns the host at the other end of a connection if its member has a faulty file, which explains a failure. */
    private Optional<HostFacts> findFaultyServer(RequiredConnection connection) {
        return connection
                .serverHost()
                .map(context.cluster().hosts()::get)
                .filter(server -> !listFileFaults(server).isEmpty());
    }

    private static List<StartupPrerequisite> listFileFaults(HostFacts server) {
        return server.listUnmetPrerequisites().stream()
                .filter(fault -> fault.requirement() instanceof RequiredTlsFile file
                        && file.component().equals(ControlPlaneComponent.ETCD))
                .toList();
    }

    /**
     * Returns the errors for a fault of the step's host. A failed connection is reported as the faulty files of its
     * server, if there are any.
     *
     * @param omitsExpiry whether the pre-flight checks report an expired certificate, which has its own code
     */
    public List<Problem> explain(StartupPrerequisite fault, boolean omitsExpiry) {
        Optional<HostFacts> server = fault.requirement() instanceof RequiredConnection connection
                ? findFaultyServer(connection)
                : Optional.empty();
        HostFacts culprit = server.orElse(context.facts());
        return server.map(RestartReadiness::listFileFaults).orElse(List.of(fault)).stream()
                .filter(each -> !omitsExpiry || !culprit.isCertificateExpired(each.requirement()))
                .map(each -> isTolerated(each.requirement())
                        ? createProblem(culprit.host(), each).asWarning()
                        : createProblem(culprit.host(), each))
                .toList();
    }

    /** Returns whether a fault is only a warning. Without a serving API server, no cached data key can be lost. */
    private boolean isTolerated(StartupRequirement need) {
        return need instanceof StartupRequirement.RequiredKmsPlugin
                && !context.cluster().mayServeApi();
    }

    private static Problem createProblem(String host, StartupPrerequisite unmet) {
        StartupRequirement need = unmet.requirement();
        return Problem.onHost(
                host,
                CODE,
                need.component() + " would fail to restart: it needs " + need.describe() + ", but "
                        + unmet.unmetReason().orElseThrow(),
                unmet.suggestRepair() + ", and do not restart " + need.component() + " until you have done so");
    }
}
