package dev.runbook.doctor.diagnosis;

import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Error messages that state their own cause. They explain a symptom for which the configuration shows no reason. */
enum KnownError {
    DENIED_ADMINISTRATOR(
            "as a dry run failed: .*User \"([\\w:.@-]+)\" cannot create resource",
            "the user %s is not authorized",
            "Restore the ClusterRoleBinding of that user. kubeadm 1.29 and later bind the group kubeadm:cluster-admins"
                    + " to the role cluster-admin. /etc/kubernetes/super-admin.conf on the first control plane host works"
                    + " without the binding."),
    NETWORK_PLUGIN(
            "^Node .*reason:(NetworkPluginNotReady)",
            "the CNI plugin is not initialized (%s)",
            "Check that /etc/cni/net.d contains a valid configuration, and that the pod of the network plugin runs on"
                    + " the node."),
    MISSING_PROGRAM(
            "OCI runtime .*exec: \\\\*\"([\\w./-]+)\\\\*\": executable file not found",
            "the container runtime cannot find the program %s",
            "If the program is part of the container runtime, reinstall it. Otherwise, correct the command or the"
                    + " image in the manifest."),
    INVALID_FLAG(
            " log: .*\\b[Ii]nvalid (--[a-z0-9-]+)",
            "its log rejects the value of %s",
            "Correct the flag on every host that has this value. A standby instance may fail only when it becomes the"
                    + " leader.");

    /** A clause that names the cause, and the step that removes it. */
    record Explanation(String clause, NextStep step) {}

    private final Pattern pattern;
    private final String clause;
    private final String advice;

    KnownError(String regex, String clause, String advice) {
        this.pattern = Pattern.compile(regex);
        this.clause = clause;
        this.advice = advice;
    }

    static Optional<Explanation> findExplanation(List<String> evidence) {
        return Stream.of(values())
                .flatMap(error -> evidence.stream()
                        .flatMap(line -> error.pattern.matcher(line).results())
                        .map(match -> new Explanation(
                                error.clause.formatted(match.group(1)), NextStep.createManualStep(error.advice))))
                .findFirst();
    }
}
