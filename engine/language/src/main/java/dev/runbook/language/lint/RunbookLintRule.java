package dev.runbook.language.lint;

import dev.runbook.api.model.Severity;
import dev.runbook.api.model.SpellingSuggester;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/** The lint rules for runbooks. Rule codes are stable, and the code of a removed rule is never reused. */
public enum RunbookLintRule {
    API_SERVER_RUNNING(
            "RB101",
            Severity.ERROR,
            RuleScope.RUNBOOK,
            "the etcd data directory is replaced while an API server may be running",
            "An API server serves requests from its watch cache and writes cached objects back to etcd. If the etcd"
                + " data is replaced while an API server is running, cached and restored objects are mixed:"
                + " controllers act on objects that no longer exist, and revisions go backward. Stop every API server"
                + " in the `kube_control_plane` inventory group before the `switch-data` step, and do not start any"
                + " before the `commit` step. To restore only etcd, define the group without hosts."),
    MEMBER_RUNNING(
            "RB102",
            Severity.ERROR,
            RuleScope.RUNBOOK,
            "the etcd data directory is replaced while a member may be running",
            "A running member holds its database open and keeps writing to the files after they are renamed. A member"
                + " that restarts while its data directory is being replaced may load either the old or the restored"
                + " data. Stop all members before the `switch-data` step."),
    NOT_PREPARED(
            "RB103",
            Severity.ERROR,
            RuleScope.RUNBOOK,
            "a data directory is replaced before the snapshot has been restored on every host",
            "As soon as one member's data directory is replaced, the old cluster loses a voting member, so a restore"
                    + " failure on the next member causes an outage. Restore the snapshot next to the old data on every"
                    + " host while the cluster is still serving requests. Then stop the members and replace their data"
                    + " directories."),
    START_BEFORE_STOP(
            "RB104",
            Severity.ERROR,
            RuleScope.RUNBOOK,
            "a member is started before all members are stopped",
            "A restored member can connect to an old member that is still running. The old member keeps its member ID"
                    + " and addresses, so some clients read the old data while others read the restored data. Stop all"
                    + " members before starting any of them."),
    NOT_SWITCHED(
            "RB105",
            Severity.ERROR,
            RuleScope.RUNBOOK,
            "members start with their old data although new data was prepared",
            "Members do not use the restored data until a `switch-data` step replaces their data directories. Without"
                    + " that step, the cluster restarts with its old data and nothing is restored. Add a `switch-data`"
                    + " step between the steps that stop and start the members."),
    NOT_VERIFIED(
            "RB106",
            Severity.ERROR,
            RuleScope.RUNBOOK,
            "a restored cluster is used, or the run is committed, before the cluster is verified",
            "An incorrect data directory path results in a healthy but empty cluster, and a member that still has its"
                + " old data passes every health check. These errors can be detected only by comparing the member IDs,"
                + " cluster ID, revision and KV hash with the values computed from the snapshot. Verify every member"
                + " after it starts and before the `commit` step, while a failure can still roll back the run."),
    COMMIT_MISSING(
            "RB107",
            Severity.ERROR,
            RuleScope.RUNBOOK,
            "the etcd data directories are replaced, but the runbook has no commit step",
            "Without a commit, the run can be rolled back until it ends. A failure in the last step would then roll"
                    + " back a cluster that clients have been writing to for minutes, and those writes would be lost."
                    + " Commit once, after the verification and before the first API server starts."),
    BEFORE_COMMIT(
            "RB108",
            Severity.ERROR,
            RuleScope.RUNBOOK,
            "an API server starts before the commit step",
            "Clients start writing as soon as an API server is available. If a later step fails before the commit, the"
                + " rollback restores the old data, and acknowledged writes are lost. Start the API servers after the"
                + " commit."),
    AFTER_COMMIT(
            "RB109",
            Severity.ERROR,
            RuleScope.RUNBOOK,
            "a step that depends on rollback to recover from a failure, such as restore or switch-data, runs after the"
                    + " commit step",
            "A run cannot be rolled back after the `commit` step, so a failed step is not undone and requires manual"
                + " intervention. Restore the snapshot, stop the members and replace their data directories before the"
                + " `commit` step, when a failure on any host still rolls back all hosts."),
    DUPLICATE_COMMIT(
            "RB110",
            Severity.ERROR,
            RuleScope.RUNBOOK,
            "the runbook has more than one commit step",
            "A run has only one point of no return. A second `commit` step implies that a rollback is still possible"
                    + " when it is not. Keep only the `commit` step that follows the verification."),
    VERIFY_WHILE_STOPPED(
            "RB111",
            Severity.ERROR,
            RuleScope.RUNBOOK,
            "a member or an API server is verified while it is stopped",
            "Verification waits for a service to respond until a deadline expires. A stopped service never responds,"
                    + " so the run always fails and rolls back a correct restore. Verify the service after it has been"
                    + " started."),
    IRREVERSIBLE_BEFORE_CHECK(
            "RB112",
            Severity.ERROR,
            RuleScope.RUNBOOK,
            "an irreversible step runs before the last verification step",
            "When a check fails, the run is rolled back. An irreversible step cannot be undone, so the run becomes"
                + " stuck with hosts in an intermediate state. Run irreversible steps after the commit, or after the"
                + " last check if the runbook has no commit. Alternatively, define an undo for the command."),
    NO_FINAL_CHECK(
            "RB113",
            Severity.WARNING,
            RuleScope.RUNBOOK,
            "the runbook does not end with a verification step",
            "The run reports success without checking the last service that it started, so an API server that fails to"
                    + " start is noticed only by its users. End the runbook with a check of the last service that was"
                    + " started."),
    LEFT_STOPPED(
            "RB114",
            Severity.WARNING,
            RuleScope.RUNBOOK,
            "a service is stopped and never started",
            "A service that a run stops remains stopped, even across reboots, until a step starts it again. Add a step"
                    + " that starts the service. If the service is meant to stay stopped, suppress this rule with an"
                    + " `allow` entry that states the reason."),
    UNUSED_DATA(
            "RB115",
            Severity.WARNING,
            RuleScope.RUNBOOK,
            "a new data directory is prepared but never used",
            "The restored data directory takes up disk space, but the cluster keeps using its old data. Add the"
                + " remaining restore steps. If the runbook is only meant to prepare the directory, suppress this rule"
                + " with an `allow` entry."),
    NO_PREFLIGHT(
            "RB116",
            Severity.WARNING,
            RuleScope.RUNBOOK,
            "the etcd data directories are replaced without pre-flight checks",
            "Pre-flight checks run before any change and detect problems that would stop a restore halfway, such as"
                    + " full disks, incorrect clocks, and members or API servers that are missing from the inventory."
                    + " Start the runbook with a `preflight` step on every host."),
    NO_SNAPSHOT(
            "RB117",
            Severity.WARNING,
            RuleScope.RUNBOOK,
            "no step saves a snapshot of the current cluster",
            "After the commit, the data from before the restore exists only on the hosts, and is lost with their"
                    + " disks. Save a snapshot before the outage begins. With `if_possible: true`, the run continues"
                    + " even if no member is reachable."),
    UNDECLARED_OUTAGE(
            "RB118",
            Severity.ERROR,
            RuleScope.RUNBOOK,
            "a step other than stop-etcd or stop-apiserver stops a quorum of members or every API server",
            "Only the `stop-apiserver` and `stop-etcd` steps may make the control plane unavailable. These steps mark"
                + " the downtime as intended and keep the services stopped until a later step starts them. To restart"
                + " a unit, use `state: restarted`, which restarts one host at a time. The planner checks this rule"
                + " again against the members and API servers that are actually serving requests."),
    UNDECLARED_RESTART(
            "RB119",
            Severity.ERROR,
            RuleScope.RUNBOOK,
            "a command restarts etcd or the API server, but does not list the service under `restarts`",
            "A command runs on all of its hosts at the same time, and the planner cannot determine what the command"
                + " does. List the services under `restarts` so that the command runs on one host at a time, with"
                + " health checks in between. This rule recognizes only common command lines, such as `systemctl"
                + " restart etcd`. If the command interrupts neither etcd nor the API server, suppress this rule with"
                + " an `allow` entry that states the reason."),
    WRITES_NOT_VERIFIED(
            "RB120",
            Severity.WARNING,
            RuleScope.RUNBOOK,
            "no step verifies that etcd accepts writes at the end of the run",
            "While the NOSPACE alarm is active, etcd serves reads and the API server's `/readyz` check passes, but"
                + " every write is rejected. A database can reach its quota during the run, for example just after a"
                + " restore. End every runbook that changes the control plane with `verify: {etcd: false, writes:"
                + " true}` on the etcd hosts."),
    MEMBER_EXCLUDED(
            "RB201",
            Severity.ERROR,
            RuleScope.INVENTORY,
            "a step does not run on every etcd member",
            "A member that is left out of a restore keeps serving the old data with the old cluster ID, so clients"
                + " that connect to it see a different cluster. Every step of a restore must run on every host in the"
                + " `etcd` inventory group. If a host is permanently lost, remove it from the inventory. If a host is"
                + " down, specify it with `--unreachable`."),
    API_SERVER_EXCLUDED(
            "RB202",
            Severity.ERROR,
            RuleScope.INVENTORY,
            "a step does not run on every API server host",
            "An API server that is not stopped keeps serving its stale cache and writes to the restored data. Stop and"
                    + " start the API servers on every host in the `kube_control_plane` inventory group."),
    HOSTS_DIFFER(
            "RB203",
            Severity.WARNING,
            RuleScope.NO_INVENTORY,
            "the steps of a restore use different host patterns",
            "Without an inventory, it is impossible to determine whether two patterns select the same hosts, so one"
                    + " step may run on hosts that another step skips. Pass an inventory with `-i`, or use the same"
                    + " pattern in every step."),
    EVEN_MEMBERS(
            "RB204",
            Severity.WARNING,
            RuleScope.INVENTORY,
            "the cluster has an even number of members",
            "A cluster of four members has a quorum of three, so it tolerates no more failures than a cluster of three"
                    + " members. Add or remove a member beforehand so that you restore to an odd number of members."),
    NO_HOSTS_SELECTED(
            "RB205",
            Severity.ERROR,
            RuleScope.INVENTORY,
            "a required step does not select any host",
            "The run reports success although nothing was saved, restored, verified or fetched. For example, a nightly"
                + " backup could succeed for months without producing a file. Each `snapshot`, `restore`, `verify` and"
                + " `fetch` step must run on at least one host. The only exception is API servers: an empty"
                + " `kube_control_plane` group means that only etcd is restored. If the step is not meant to run on"
                + " any host, suppress this rule with an `allow` entry that states the reason."),
    LIVE_DATA_DIR(
            "RB301",
            Severity.ERROR,
            RuleScope.RUNBOOK,
            "the snapshot is restored into the data directory that etcd currently uses",
            "The live data directory holds the old data until the `switch-data` step. Restoring into that directory"
                + " either fails or mixes old and restored files, and a member that is configured to use it starts"
                + " with the old data. The live data directory is `/var/lib/etcd`, or the value of the host variable"
                + " `etcd_data_dir`. Let the `restore` step choose the directory, or specify a different directory on"
                + " the same file system."),
    FIXED_TOKEN(
            "RB302",
            Severity.ERROR,
            RuleScope.RUNBOOK,
            "the cluster token is the same in every run",
            "Member IDs are hashes of the peer URLs and the cluster token. If a token is reused, a member from an"
                + " earlier restore has a valid ID, joins the cluster and passes every health check, but serves"
                + " different data. Only a comparison of the members' KV hashes reveals this inconsistency. Use `${{"
                + " steps.<id>.token }}` from the `restore` step, which is unique for each run."),
    UNKNOWN_OWNER(
            "RB303",
            Severity.WARNING,
            RuleScope.RUNBOOK,
            "an etcd file is written without specifying an owner",
            "Under systemd, etcd usually runs as a dedicated user and fails to start if its data or keys are readable"
                + " only by root. A new file is owned by root unless `owner` specifies another user, and data restored"
                + " by a command is owned by the user that ran the command. Set `owner:` (0 for root), or use"
                + " `restore`, which copies the owner and mode from the live data."),
    UNUSED_ALLOW(
            "RB401",
            Severity.WARNING,
            RuleScope.RUNBOOK,
            "an \"allow\" entry suppresses a rule that no step violates",
            "An unused `allow` entry could hide a future violation of the rule. Remove the entry."),
    UNKNOWN_RULE(
            "RB402",
            Severity.ERROR,
            RuleScope.RUNBOOK,
            "a suppressed lint rule does not exist",
            "The `allow` entry has no effect. Run `runbook validate --explain` to list the rules.");

    public enum RuleScope {
        RUNBOOK,
        INVENTORY,
        /** The lint rule is a heuristic that applies only when no inventory is provided. */
        NO_INVENTORY
    }

    private final String code;
    private final Severity severity;
    private final RuleScope requiredInput;
    private final String title;
    private final String doc;

    RunbookLintRule(String code, Severity severity, RuleScope requiredInput, String title, String doc) {
        this.code = code;
        this.severity = severity;
        this.requiredInput = requiredInput;
        this.title = title;
        this.doc = doc;
    }

    public String code() {
        return code;
    }

    /** Returns the rule name in kebab case, such as {@code api-server-running}. */
    public String kebabCaseName() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    public Severity severity() {
        return severity;
    }

    public RuleScope requiredInput() {
        return requiredInput;
    }

    /** Returns a one-line summary of what the lint rule detects. */
    public String title() {
        return title;
    }

    /** Returns one Markdown paragraph that explains the reason for the rule and how to fix a violation. */
    public String documentation() {
        return doc;
    }

    /** Finds a lint rule by its code or name, ignoring case. */
    public static Optional<RunbookLintRule> findByCodeOrName(String name) {
        return Arrays.stream(values())
                .filter(rule ->
                        rule.code.equalsIgnoreCase(name) || rule.kebabCaseName().equalsIgnoreCase(name))
                .findFirst();
    }

    public static String suggestRuleName(String name) {
        List<String> known = Arrays.stream(values())
                .flatMap(rule -> List.of(rule.code, rule.kebabCaseName()).stream())
                .toList();
        return SpellingSuggester.buildSuggestionOrFallback(
                name, known, "run `runbook validate --explain` to list the rules");
    }
}
