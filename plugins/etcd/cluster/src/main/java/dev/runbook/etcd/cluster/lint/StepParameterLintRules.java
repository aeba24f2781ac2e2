package dev.runbook.etcd.cluster.lint;

import dev.runbook.api.step.StepConditions.LintableParameter;
import dev.runbook.engine.language.inventory.Inventory;
import dev.runbook.engine.language.lint.LintFinding;
import dev.runbook.engine.language.lint.LintTargetStep;
import dev.runbook.etcd.cluster.model.ControlPlaneFlag;
import dev.runbook.etcd.cluster.model.ControlPlaneParameter;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;

/** Lint rules for the data directories, cluster tokens and file owners that steps specify. */
record StepParameterLintRules(ControlPlaneLintScope scope, Inventory inventory, Consumer<LintFinding> findings) {
    /** The default etcd data directory in kubeadm, Kubespray and Linux distribution packages. */
    private static final String DEFAULT_DATA_DIR = "/var/lib/etcd";

    /** The variable that overrides the data directory in a Kubespray inventory. */
    private static final String DATA_DIR_VARIABLE = "etcd_data_dir";

    /** The directories, other than the data directory, from which etcd reads files. */
    private static final List<String> ETCD_CONFIG_DIRS = List.of("/etc/etcd", "/etc/ssl/etcd");

    void check() {
        for (var step : scope.steps()) {
            for (var claim : step.effects().claims()) {
                if (claim instanceof ControlPlaneParameter parameter) {
                    check(step, parameter);
                } else if (claim instanceof LintableParameter.PathWithUnspecifiedOwner unspecified) {
                    checkFileOwner(step, unspecified);
                }
            }
        }
    }

    private void check(LintTargetStep step, ControlPlaneParameter claim) {
        switch (claim) {
            case ControlPlaneParameter.DataDirectoryParameter directory -> checkDataDirectory(step, directory);
            case ControlPlaneParameter.RestoreTargetParameter _ -> {}
            case ControlPlaneParameter.ClusterTokenParameter(var field, var fresh) -> {
                if (!fresh) {
                    findings.accept(LintFinding.of(
                            ControlPlaneLintRules.FIXED_TOKEN,
                            step,
                            step.definition().call().position(field),
                            "the cluster token is the same in every run",
                            "use the \"token\" output of the \"restore\" step, which is unique for each run"));
                }
            }

            case ControlPlaneParameter.ImplicitServiceRestart(var field) -> {
                if (step.hosts().size() > 1) {
                    findings.accept(LintFinding.of(
                            ControlPlaneLintRules.UNDECLARED_RESTART,
                            step,
                            step.definition().call().position(field),
                            "this command appears to stop or restart etcd or the API server on several hosts"
                                    + " at once",
                            "use a step of type `service`, or list the restarted services in the command step,"
                                    + " for example `restarts: [etcd, api-server]`"));
                }
            }
        }
    }

    /**
     * Reports a step that writes to the live etcd data directory. Also reports a step that points a member at the live
     * directory although the runbook restores the data elsewhere.
     */
    private void checkDataDirectory(LintTargetStep step, ControlPlaneParameter.DataDirectoryParameter directory) {
        // If the restore sets data_dir, the planner compares that directory with the real data directory of each
        // member, which may differ from the default path that this rule assumes.
        var restores = scope.steps().stream()
                .anyMatch(other -> other.effects().sets().contains(ControlPlaneFlag.NEW_DATA)
                        && other.effects().claims().stream()
                                .noneMatch(ControlPlaneParameter.RestoreTargetParameter.class::isInstance));
        findLiveDataDirectories(step).stream()
                .filter(live -> (directory.created() || restores) && isWithin(directory.path(), live))
                .findFirst()
                .ifPresent(live -> findings.accept(LintFinding.of(
                        ControlPlaneLintRules.LIVE_DATA_DIR,
                        step,
                        step.definition().call().position(directory.field()),
                        stripTrailingSlash(directory.path()).equals(live)
                                ? live + " is the live data directory"
                                : directory.path() + " is inside the live data directory " + live,
                        "let the restore step choose the directory, or specify a different directory"
                                + " next to the live data directory")));
    }

    private void checkFileOwner(LintTargetStep step, LintableParameter.PathWithUnspecifiedOwner unspecified) {
        var isCreated = step.effects().claims().stream()
                .anyMatch(claim ->
                        claim instanceof ControlPlaneParameter.DataDirectoryParameter(var field, var path, var made)
                                && made
                                && path.equals(unspecified.path()));
        var isEtcdPath = ETCD_CONFIG_DIRS.stream().anyMatch(directory -> isWithin(unspecified.path(), directory))
                || findLiveDataDirectories(step).stream()
                        .anyMatch(directory -> isWithin(unspecified.path(), directory));
        if (isCreated || isEtcdPath) {
            findings.accept(LintFinding.of(
                    ControlPlaneLintRules.UNKNOWN_OWNER,
                    step,
                    step.definition().call().position(unspecified.field()),
                    "no owner is specified for " + unspecified.path() + ", but etcd may run as a dedicated user",
                    isCreated
                            ? "let the `restore` step create the directory, because that step copies the owner from"
                                    + " the live data directory"
                            : "set owner: (use 0 for root)"));
        }
    }

    private Set<String> findLiveDataDirectories(LintTargetStep step) {
        Set<String> directories = new TreeSet<>();
        for (var host : inventory.hosts()) {
            if (step.hosts().contains(host.name())) {
                directories.add(host.variableText(DATA_DIR_VARIABLE).orElse(DEFAULT_DATA_DIR));
            }
        }
        return directories.isEmpty() ? Set.of(DEFAULT_DATA_DIR) : directories;
    }

    private static boolean isWithin(String path, String directory) {
        return stripTrailingSlash(path).equals(directory) || path.startsWith(directory + "/");
    }

    private static String stripTrailingSlash(String path) {
        return path.endsWith("/") ? path.substring(0, path.length() - 1) : path;
    }
}
