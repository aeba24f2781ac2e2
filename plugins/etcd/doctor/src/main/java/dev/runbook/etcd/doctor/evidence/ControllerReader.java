package dev.runbook.etcd.doctor.evidence;

import static dev.runbook.etcd.doctor.evidence.Kubectl.readText;

import dev.runbook.api.action.NodeUnreachableException;
import dev.runbook.etcd.doctor.evidence.Kubectl.RequestFailedException;
import dev.runbook.etcd.doctor.evidence.ServiceObservation.ControllerFault;
import dev.runbook.etcd.doctor.evidence.ServiceObservation.LoggedError;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;
import tools.jackson.databind.JsonNode;

/** Checks that the controllers have their permissions and do their work. Their health checks show neither. */
record ControllerReader(Kubectl server) {
    private static final String RBAC = "/apis/rbac.authorization.k8s.io/v1/";

    /** Matches the default role of a controller (Kubernetes: plugin/pkg/auth/authorizer/rbac/bootstrappolicy). */
    private static final Pattern CONTROLLER_ROLE =
            Pattern.compile("system:(?:controller:.+|(?:kube|volume)-scheduler|kube-controller-manager)");

    private static final Pattern DENIAL = Pattern.compile(
            "(?:\"([\\w.:-]+)\" )?is forbidden: User \"([\\w:-]+)\" cannot"
                    + " (\\w+) resource \"([\\w.-]+)/?([\\w-]*)\" in API group \"([\\w.-]*)\"(?: in the namespace \"([\\w-]+))?");

    private static final String REVIEW = """
        {"spec": {"user": "$2", "groups": ["system:authenticated"], "resourceAttributes": {"name": "$1", "verb": "$3",
          "resource": "$4", "subresource": "$5", "group": "$6", "namespace": "$7"}}}
        """;

    /** The objects that each controller must process. One page is a sample that does not grow with the cluster. */
    private static final Map<String, String> WORK = new TreeMap<>(Map.of(
            "deployment-controller", "/apis/apps/v1/deployments?limit=200",
            "replicaset-controller", "/apis/apps/v1/replicasets?limit=200",
            "daemon-set-controller", "/apis/apps/v1/daemonsets?limit=200",
            "statefulset-controller", "/apis/apps/v1/statefulsets?limit=200",
            "job-controller", "/apis/batch/v1/jobs?limit=200",
            "kube-scheduler", "/api/v1/pods?fieldSelector=spec.nodeName=&resourceVersion=0"));

    private static final Duration PROCESSING_TIME = Duration.ofSeconds(30);

    /** Checks the default roles and bindings, and whether the requests that a log shows as denied are still denied. */
    List<ControllerFault> readPermissions(List<LoggedError> errors)
            throws NodeUnreachableException, RequestFailedException {
        var hasRules = new TreeMap<String, Boolean>();
        for (var role : server.list(RBAC + "clusterroles?labelSelector=kubernetes.io/bootstrapping=rbac-defaults")) {
            hasRules.put(readText(role, "/metadata/name"), !role.path("rules").isEmpty());
        }
        var bindings = server.list(RBAC + "clusterrolebindings");
        bindings.stream()
                .filter(binding -> binding.at("/metadata/labels").has("kubernetes.io/bootstrapping"))
                .forEach(binding -> hasRules.putIfAbsent(readText(binding, "/roleRef/name"), false));
        hasRules.keySet().removeIf(CONTROLLER_ROLE.asMatchPredicate().negate());
        var found = new ArrayList<ControllerFault>();
        hasRules.forEach((role, isUsable) -> checkRole(role, isUsable, bindings).ifPresent(found::add));
        for (var error : errors) {
            confirmDenial(error).ifPresent(found::add);
        }
        return found;
    }

    private static Optional<ControllerFault> checkRole(String role, boolean hasRules, List<JsonNode> bindings) {
        var controller = role.replaceFirst(".*:", "").replace("volume-scheduler", "kube-scheduler");
        boolean hasAccount = role.startsWith("system:controller:");
        var subject = hasAccount ? controller : "system:" + controller;
        if (!hasRules) {
            var evidence = "The ClusterRole " + role + " does not exist, or has no rules.";
            return Optional.of(new ControllerFault(controller, evidence, true, List.of()));
        }
        var own = bindings.stream()
                .filter(binding -> readText(binding, "/roleRef/name").equals(role))
                .toList();
        if (own.stream().anyMatch(binding -> binding.path("subjects").toString().contains('"' + subject + '"'))) {
            return Optional.empty();
        }
        var option = (hasAccount ? "--serviceaccount=kube-system:" : "--user=") + subject;
        var repair = own.stream()
                        .anyMatch(binding -> readText(binding, "/metadata/name").equals(role))
                ? List.of("set", "subject", "clusterrolebinding", role, option)
                : List.of("create", "clusterrolebinding", role, "--clusterrole=" + role, option);
        var evidence = "No ClusterRoleBinding grants the ClusterRole " + role + " to " + subject + ".";
        return Optional.of(new ControllerFault(controller, evidence, true, repair));
    }

    /** Ignores a user of another component, which points to a wrong kubeconfig and not to a missing permission. */
    private Optional<ControllerFault> confirmDenial(LoggedError error) throws NodeUnreachableException {
        var denial = DENIAL.matcher(error.message().replace("\\", ""));
        if (!denial.find()
                || !denial.group(2).matches("system:(serviceaccount:kube-system:.*|" + error.component() + ")")) {
            return Optional.empty();
        }
        var review = DENIAL.matcher(denial.group()).replaceFirst(REVIEW);
        var response = server.createAsDryRun("/apis/authorization.k8s.io/v1/subjectaccessreviews", review);
        boolean isAllowed =
                Kubectl.parseJson(response.body()).at("/status/allowed").asBoolean(true);
        var evidence = error.component() + " log: " + error.message();
        var fault = new ControllerFault(denial.group(2).replaceFirst(".*:", ""), evidence, true, List.of());
        return isAllowed ? Optional.empty() : Optional.of(fault);
    }

    /** Finds the objects whose last change their controller has not processed. The time is that of a host. */
    List<ControllerFault> readWork(Instant now) throws NodeUnreachableException, RequestFailedException {
        var found = new ArrayList<ControllerFault>();
        for (var work : WORK.entrySet()) {
            var waiting = server.list(work.getValue()).stream()
                    .filter(object -> isUnprocessed(object, now))
                    .findFirst();
            // Not every change leaves a time in the object, so the object must also be unchanged in a second response.
            if (waiting.isPresent() && server.list(work.getValue()).contains(waiting.get())) {
                var messages = waiting.get().path("status").findValuesAsString("message");
                var evidence = "The last change of " + readText(waiting.get(), "/metadata/namespace") + "/"
                        + readText(waiting.get(), "/metadata/name") + " has not been processed. "
                        + String.join(" ", messages);
                found.add(new ControllerFault(work.getKey(), evidence.strip(), false, List.of()));
            }
        }
        return found;
    }

    static boolean isUnprocessed(JsonNode object, Instant now) {
        var status = object.path("status");
        long generation = object.at("/metadata/generation").asLong(0);
        // For Jobs and Pods, a start time or a condition shows that they were processed.
        boolean isBehind = (status.has("observedGeneration") && !status.has("phase"))
                ? status.path("observedGeneration").asLong(0) < generation
                : !status.has("startTime")
                        && (!status.has("conditions") || object.at("/spec").has("replicas"));
        var owner = readText(object, "/spec/schedulerName") + readText(object, "/spec/managedBy");
        var times = new ArrayList<>(object.path("metadata").findValuesAsString("time"));
        times.add(readText(object, "/metadata/creationTimestamp"));
        return isBehind
                && owner.matches("|default-scheduler|kubernetes.io/job-controller")
                && !object.path("metadata").has("deletionTimestamp")
                && !status.toString().contains("quota")
                && times.stream()
                        .flatMap(time -> ProcessSample.parseTime(time).stream())
                        .allMatch(now.minus(PROCESSING_TIME)::isAfter);
    }
}
