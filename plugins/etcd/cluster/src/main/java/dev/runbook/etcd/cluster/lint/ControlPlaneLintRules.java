package dev.runbook.etcd.cluster.lint;

import dev.runbook.api.model.Severity;
import dev.runbook.api.step.StepConditions.Precondition;
import dev.runbook.engine.language.lint.LintFinding;
import dev.runbook.engine.language.lint.LintRuleSet;
import dev.runbook.engine.language.lint.LintScope;
import dev.runbook.engine.language.lint.LintTargetStep;
import dev.runbook.engine.language.lint.RunbookLintRule;
import dev.runbook.engine.language.lint.RunbookLintRule.RuleScope;
import dev.runbook.etcd.cluster.model.ControlPlaneFlag;
import dev.runbook.etcd.cluster.model.ControlPlaneFlag.HostScope;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The lint rules for runbooks that change etcd members or API servers. */
public final class ControlPlaneLintRules implements LintRuleSet {
    public static final RunbookLintRule API_SERVER_RUNNING = new RunbookLintRule(
            "RB101",
            "api-server-running",
            Severity.ERROR,
            RuleScope.RUNBOOK,
            "the etcd data directory is replaced while an API server may be running",
            "An API server serves requests from its watch cache and writes cached objects back to etcd. If the etcd"
                    + " data is replaced while an API server is running, cached and restored objects are mixed:"
                    + " controllers act on objects that no longer exist, and revisions go backward. Stop every API"
                    + " server in the `kube_control_plane` inventory group before the `switch-data` step, and do not"
                    + " start any before the `commit` step. To restore only etcd, define the group without hosts.");
    public static final RunbookLintRule MEMBER_RUNNING = new RunbookLintRule(
            "RB102",
            "member-running",
            Severity.ERROR,
            RuleScope.RUNBOOK,
            "the etcd data directory is replaced while a member may be running",
            "A running member holds its database open and keeps writing to the files after they are renamed. A member"
                    + " that restarts while its data directory is being replaced may load either the old or the"
                    + " restored data. Stop all members before the `switch-data` step.");
    public static final RunbookLintRule NOT_PREPARED = new RunbookLintRule(
            "RB103",
            "not-prepared",
            Severity.ERROR,
            RuleScope.RUNBOOK,
            "a data directory is replaced before the snapshot has been restored on every host",
            "As soon as one member's data directory is replaced, the old cluster loses a voting member, so a restore"
                    + " failure on the next member causes an outage. Restore the snapshot next to the old data on every"
                    + " host while the cluster is still serving requests. Then stop the members and replace their data"
                    + " directories.");
    public static final RunbookLintRule START_BEFORE_STOP = new RunbookLintRule(
            "RB104",
            "start-before-stop",
            Severity.ERROR,
            RuleScope.RUNBOOK,
            "a member is started before all members are stopped",
            "A restored member can connect to an old member that is still running. The old member keeps its member ID"
                    + " and addresses, so some clients read the old data while others read the restored data. Stop all"
                    + " members before starting any of them.");
    public static final RunbookLintRule NOT_SWITCHED = new RunbookLintRule(
            "RB105",
            "not-switched",
            Severity.ERROR,
            RuleScope.RUNBOOK,
            "members start with their old data although new data was prepared",
            "Members do not use the restored data until a `switch-data` step replaces their data directories. Without"
                    + " that step, the cluster restarts with its old data and nothing is restored. Add a `switch-data`"
                    + " step between the steps that stop and start the members.");
    public static final RunbookLintRule NOT_VERIFIED = new RunbookLintRule(
            "RB106",
            "not-verified",
            Severity.ERROR,
            RuleScope.RUNBOOK,
            "a restored cluster is used, or the run is committed, before the cluster is verified",
            "An incorrect data directory path results in a healthy but empty cluster, and a member that still has its"
                    + " old data passes every health check. These errors can be detected only by comparing the member"
                    + " IDs, cluster ID, revision and KV hash with the values computed from the snapshot. Verify every"
                    + " member after it starts and before the `commit` step, while a failure can still roll back the"
                    + " run.");
    public static final RunbookLintRule COMMIT_MISSING = new RunbookLintRule(
            "RB107",
            "commit-missing",
            Severity.ERROR,
            RuleScope.RUNBOOK,
            "the etcd data directories are replaced, but the runbook has no commit step",
            "Without a commit, the run can be rolled back until it ends. A failure in the last step would then roll"
                    + " back a cluster that clients have been writing to for minutes, and those writes would be lost."
                    + " Commit once, after the verification and before the first API server starts.");
    public static final RunbookLintRule BEFORE_COMMIT = new RunbookLintRule(
            "RB108",
            "before-commit",
            Severity.ERROR,
            RuleScope.RUNBOOK,
            "an API server starts before the commit step",
            "Clients start writing as soon as an API server is available. If a later step fails before the commit, the"
                    + " rollback restores the old data, and acknowledged writes are lost. Start the API servers after"
                    + " the commit.");
    public static final RunbookLintRule VERIFY_WHILE_STOPPED = new RunbookLintRule(
            "RB111",
            "verify-while-stopped",
            Severity.ERROR,
            RuleScope.RUNBOOK,
            "a member or an API server is verified while it is stopped",
            "Verification waits for a service to respond until a deadline expires. A stopped service never responds,"
                    + " so the run always fails and rolls back a correct restore. Verify the service after it has been"
                    + " started.");
    public static final RunbookLintRule NO_FINAL_CHECK = new RunbookLintRule(
            "RB113",
            "no-final-check",
            Severity.WARNING,
            RuleScope.RUNBOOK,
            "the runbook does not end with a verification step",
            "The run reports success without checking the last service that it started, so an API server that fails to"
                    + " start is noticed only by its users. End the runbook with a check of the last service that was"
                    + " started.");
    public static final RunbookLintRule LEFT_STOPPED = new RunbookLintRule(
            "RB114",
            "left-stopped",
            Severity.WARNING,
            RuleScope.RUNBOOK,
            "a service is stopped and never started",
            "A service that a run stops remains stopped, even across reboots, until a step starts it again. Add a step"
                    + " that starts the service. If the service is meant to stay stopped, suppress this rule with an"
                    + " `allow` entry that states the reason.");
    public static final RunbookLintRule UNUSED_DATA = new RunbookLintRule(
            "RB115",
            "unused-data",
            Severity.WARNING,
            RuleScope.RUNBOOK,
            "a new data directory is prepared but never used",
            "The restored data directory takes up disk space, but the cluster keeps using its old data. Add the"
                    + " remaining restore steps. If the runbook is only meant to prepare the directory, suppress this"
                    + " rule with an `allow` entry.");
    public static final RunbookLintRule NO_PREFLIGHT = new RunbookLintRule(
            "RB116",
            "no-preflight",
            Severity.WARNING,
            RuleScope.RUNBOOK,
            "the etcd data directories are replaced without pre-flight checks",
            "Pre-flight checks run before any change and detect problems that would stop a restore halfway, such as"
                    + " full disks, incorrect clocks, and members or API servers that are missing from the inventory."
                    + " Start the runbook with a `preflight` step on every host.");
    public static final RunbookLintRule NO_SNAPSHOT = new RunbookLintRule(
            "RB117",
            "no-snapshot",
            Severity.WARNING,
            RuleScope.RUNBOOK,
            "no step saves a snapshot of the current cluster",
            "After the commit, the data from before the restore exists only on the hosts, and is lost with their"
                    + " disks. Save a snapshot before the outage begins. With `if_possible: true`, the run continues"
                    + " even if no member is reachable.");
    public static final RunbookLintRule UNDECLARED_OUTAGE = new RunbookLintRule(
            "RB118",
            "undeclared-outage",
            Severity.ERROR,
            RuleScope.RUNBOOK,
            "a step other than stop-etcd or stop-apiserver stops a quorum of members or every API server",
            "Only the `stop-apiserver` and `stop-etcd` steps may make the control plane unavailable. These steps mark"
                    + " the downtime as intended and keep the services stopped until a later step starts them. To"
                    + " restart a unit, use `state: restarted`, which restarts one host at a time. The planner checks"
                    + " this rule again against the members and API servers that are actually serving requests.");
    public static final RunbookLintRule UNDECLARED_RESTART = new RunbookLintRule(
            "RB119",
            "undeclared-restart",
            Severity.ERROR,
            RuleScope.RUNBOOK,
            "a command restarts etcd or the API server, but does not list the service under `restarts`",
            "A command runs on all of its hosts at the same time, and the planner cannot determine what the command"
                    + " does. List the services under `restarts` so that the command runs on one host at a time, with"
                    + " health checks in between. This rule recognizes only common command lines, such as `systemctl"
                    + " restart etcd`. If the command interrupts neither etcd nor the API server, suppress this rule"
                    + " with an `allow` entry that states the reason.");
    public static final RunbookLintRule WRITES_NOT_VERIFIED = new RunbookLintRule(
            "RB120",
            "writes-not-verified",
            Severity.WARNING,
            RuleScope.RUNBOOK,
            "no step verifies that etcd accepts writes at the end of the run",
            "While the NOSPACE alarm is active, etcd serves reads and the API server's `/readyz` check passes, but"
                    + " every write is rejected. A database can reach its quota during the run, for example just after"
                    + " a restore. End every runbook that changes the control plane with `verify: {etcd: false, writes:"
                    + " true}` on the etcd hosts.");
    public static final RunbookLintRule MEMBER_EXCLUDED = new RunbookLintRule(
            "RB201",
            "member-excluded",
            Severity.ERROR,
            RuleScope.INVENTORY,
            "a step does not run on every etcd member",
            "A member that is left out of a restore keeps serving the old data with the old cluster ID, so clients"
                    + " that connect to it see a different cluster. Every step of a restore must run on every host in"
                    + " the `etcd` inventory group. If a host is permanently lost, remove it from the inventory. If a"
                    + " host is down, specify it with `--unreachable`.");
    public static final RunbookLintRule API_SERVER_EXCLUDED = new RunbookLintRule(
            "RB202",
            "api-server-excluded",
            Severity.ERROR,
            RuleScope.INVENTORY,
            "a step does not run on every API server host",
            "An API server that is not stopped keeps serving its stale cache and writes to the restored data. Stop and"
                    + " start the API servers on every host in the `kube_control_plane` inventory group.");
    public static final RunbookLintRule HOSTS_DIFFER = new RunbookLintRule(
            "RB203",
            "hosts-differ",
            Severity.WARNING,
            RuleScope.NO_INVENTORY,
            "the steps of a restore use different host patterns",
            "Without an inventory, it is impossible to determine whether two patterns select the same hosts, so one"
                    + " step may run on hosts that another step skips. Pass an inventory with `-i`, or use the same"
                    + " pattern in every step.");
    public static final RunbookLintRule EVEN_MEMBERS = new RunbookLintRule(
            "RB204",
            "even-members",
            Severity.WARNING,
            RuleScope.INVENTORY,
            "the cluster has an even number of members",
            "A cluster of four members has a quorum of three, so it tolerates no more failures than a cluster of three"
                    + " members. Add or remove a member beforehand so that you restore to an odd number of members.");
    public static final RunbookLintRule LIVE_DATA_DIR = new RunbookLintRule(
            "RB301",
            "live-data-dir",
            Severity.ERROR,
            RuleScope.RUNBOOK,
            "the snapshot is restored into the data directory that etcd currently uses",
            "The live data directory holds the old data until the `switch-data` step. Restoring into that directory"
                    + " either fails or mixes old and restored files, and a member that is configured to use it starts"
                    + " with the old data. The live data directory is `/var/lib/etcd`, or the value of the host"
                    + " variable `etcd_data_dir`. Let the `restore` step choose the directory, or specify a different"
                    + " directory on the same file system.");
    public static final RunbookLintRule FIXED_TOKEN = new RunbookLintRule(
            "RB302",
            "fixed-token",
            Severity.ERROR,
            RuleScope.RUNBOOK,
            "the cluster token is the same in every run",
            "Member IDs are hashes of the peer URLs and the cluster token. If a token is reused, a member from an"
                    + " earlier restore has a valid ID, joins the cluster and passes every health check, but serves"
                    + " different data. Only a comparison of the members' KV hashes reveals this inconsistency. Use"
                    + " `{{ steps.<id>.token }}` from the `restore` step, which is unique for each run.");
    public static final RunbookLintRule UNKNOWN_OWNER = new RunbookLintRule(
            "RB303",
            "unknown-owner",
            Severity.WARNING,
            RuleScope.RUNBOOK,
            "an etcd file is written without specifying an owner",
            "Under systemd, etcd usually runs as a dedicated user and fails to start if its data or keys are readable"
                    + " only by root. A new file is owned by root unless `owner` specifies another user, and data"
                    + " restored by a command is owned by the user that ran the command. Set `owner:` (0 for root), or"
                    + " use `restore`, which copies the owner and mode from the live data.");

    @Override
    public List<RunbookLintRule> rules() {
        return List.of(
                API_SERVER_RUNNING,
                MEMBER_RUNNING,
                NOT_PREPARED,
                START_BEFORE_STOP,
                NOT_SWITCHED,
                NOT_VERIFIED,
                COMMIT_MISSING,
                BEFORE_COMMIT,
                VERIFY_WHILE_STOPPED,
                NO_FINAL_CHECK,
                LEFT_STOPPED,
                UNUSED_DATA,
                NO_PREFLIGHT,
                NO_SNAPSHOT,
                UNDECLARED_OUTAGE,
                UNDECLARED_RESTART,
                WRITES_NOT_VERIFIED,
                MEMBER_EXCLUDED,
                API_SERVER_EXCLUDED,
                HOSTS_DIFFER,
                EVEN_MEMBERS,
                LIVE_DATA_DIR,
                FIXED_TOKEN,
                UNKNOWN_OWNER);
    }

    @Override
    public void check(LintScope runbook, Consumer<LintFinding> findings) {
        var scope = ControlPlaneLintScope.of(runbook);
        new StepOrderLintRules(scope, runbook.catalog(), findings).check();
        new VerificationLintRules(scope, findings).check();
        new AvailabilityLintRules(scope, findings).checkForUndeclaredOutages();
        new HostSelectionLintRules(scope, findings).check();
        new StepParameterLintRules(scope, runbook.loaded().inventory(), findings).check();
    }

    /**
     * Returns true if the inventory has an empty {@code kube_control_plane} group and the step applies only to API
     * servers.
     */
    @Override
    public boolean canSelectNoHost(LintScope scope, LintTargetStep step) {
        var loaded = scope.loaded();
        var group = loaded.inventory().groups().get(ControlPlaneGroups.CONTROL_PLANE);
        var concerned = Stream.concat(
                        step.effects().needs().stream().map(Precondition::effect),
                        step.effects().listStateFlagsSetOrCleared().stream())
                .filter(effect -> effect != ControlPlaneFlag.WRITES_VERIFIED)
                .map(ControlPlaneFlag::scopeOf)
                .collect(Collectors.toSet());
        return concerned.equals(Set.of(HostScope.API_SERVERS))
                && group != null
                && group.hosts().isEmpty()
                && step.definition().hosts().select(loaded.inventory()).hosts().isEmpty();
    }
}
