package dev.runbook.etcd.doctor.diagnosis;

import dev.runbook.etcd.doctor.evidence.ServiceObservation.BrokenExtension;
import dev.runbook.etcd.doctor.evidence.ServiceObservation.ControllerFault;
import dev.runbook.etcd.doctor.evidence.ServiceObservation.EndpointRequest;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Reports the objects that keep a controller or a part of the API from working while every component is healthy. */
record ObjectChecks(ClusterView cluster, ShellCommandBuilder commands) {
    static final String RESTORE_RBAC = "Restore the RBAC roles and bindings of that user. An API server restores the"
            + " default ones when it starts, unless their autoupdate annotation is false. Since kubeadm 1.29,"
            + " super-admin.conf on the first host works without a binding.";

    /** Returns the causes. Work that was not done counts only if the predicate accepts the controller's component. */
    List<Cause> findCauses(Predicate<String> shouldWork) {
        var services = cluster.evidence().services();
        var byController = services.stream(ControllerFault.class)
                .filter(fault -> fault.lacksPermission() || shouldWork.test(findComponent(fault)))
                .sorted(Comparator.comparing(fault -> !fault.lacksPermission()))
                .collect(Collectors.groupingBy(ControllerFault::controller, LinkedHashMap::new, Collectors.toList()));
        return Stream.concat(
                        byController.values().stream().map(this::describeController),
                        services.stream(BrokenExtension.class).distinct().map(this::describeExtension))
                .toList();
    }

    private static String findComponent(ControllerFault fault) {
        return fault.controller().startsWith("kube-") ? fault.controller() : "kube-controller-manager";
    }

    private Cause describeController(List<ControllerFault> faults) {
        var first = faults.getFirst();
        var evidence = faults.stream().map(ControllerFault::evidence).distinct().toList();
        var summary = first.controller()
                + (first.lacksPermission() ? " lacks the permissions for its work" : " does not do its work");
        var advice = first.lacksPermission()
                ? RESTORE_RBAC
                : "Read the log of the " + findComponent(first) + " that holds the Lease.";
        var step = first.repair().isEmpty()
                ? NextStep.createManualStep(advice)
                : NextStep.createHarmlessStep("Grant the default role again.", formatKubectl(first.repair()));
        return Cause.inCluster(CauseKind.CONTROLLER_BLOCKED, summary, evidence, step);
    }

    private Cause describeExtension(BrokenExtension extension) {
        var name = extension.name();
        var summary = switch (extension.type()) {
            case "apiservice" ->
                "the APIService " + name + " is unavailable, which also blocks the deletion of namespaces";
            case "crd" ->
                "the conversion webhook of " + name + " cannot be called, which can also stop the garbage collector";
            default -> "a webhook of " + extension.type() + "/" + name + " cannot be called, so requests skip it";
        };
        boolean isDefinition = extension.type().equals("crd");
        var step = NextStep.createManualStep("Repair the Service and the pods behind it."
                + (isDefinition
                        ? " Do not delete the CustomResourceDefinition, which would delete all its objects."
                        : ""));
        var cause = Cause.inCluster(CauseKind.API_EXTENSION, summary, List.of(extension.problem()), step);
        if (extension.type().equals("apiservice") && extension.isServiceMissing()) {
            var command = formatKubectl(List.of("delete", "apiservice/" + name));
            return cause.withRepair(Optional.of(
                    NextStep.createHarmlessStep("If the extension was uninstalled, delete its APIService.", command)));
        }
        return extension.type().endsWith("webhookconfiguration") ? cause.asWarning() : cause;
    }

    /** Returns the command that runs kubectl on a host whose API server is ready. */
    String formatKubectl(List<String> arguments) {
        var client = cluster.evidence().services().stream(EndpointRequest.class)
                .min(Comparator.comparing(request -> request.error().isPresent()))
                .orElseThrow();
        var words = Stream.concat(client.kubectl().stream(), arguments.stream());
        return commands.formatSequence(client.host(), List.of(words.toList()));
    }
}
