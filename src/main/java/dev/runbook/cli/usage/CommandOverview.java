package dev.runbook.cli.usage;

import java.util.List;
import picocli.CommandLine.Model.UsageMessageSpec;

/** The list of commands in {@code runbook --help}. The list is grouped by task and must fit on one screen. */
public final class CommandOverview {
    private static final String COMMANDS = """
        Find out what to do:
          doctor      Diagnose a cluster and print the command that fixes it
          history     Show recent changes, or search backups for objects
          list        List the shipped runbooks by situation
          show        Show what a runbook does, its inputs and examples
        Run a runbook:
          plan        Check the hosts and show what a runbook would change
          apply       Show the plan, ask for confirmation, and apply the plan
          inventory   Generate or display an inventory
          schedule    Schedule recurring runs with systemd, cron or Kubernetes
        Manage earlier runs:
          runs        List runs, or clean up the files that they retained
          resume      Continue a run that was interrupted or needs intervention
          rollback    Roll back a run that has not passed its commit step
          revert      Take back a finished run
          unlock      Show and release the locks on the hosts
        Work with backups:
          protect     Back up a cluster continuously, and test the backups
          backups     Create, list, verify, copy and prune the backups in a store
          snapshot    Inspect and compare snapshot files without etcd
          undelete    Restore deleted Kubernetes objects, even without a backup
        Write a runbook:
          validate    Check runbooks and inventories without connecting to a host
          prove       Test a runbook on simulated hosts with injected failures
          steps       List or describe the step types
          facts       Record the facts of real hosts for a simulation
          schema      Print the JSON Schema for runbooks or inventories
        Get started:
          demo        Back up and restore a demonstration cluster
          completion  Print a shell completion script
        """;

    private CommandOverview() {}

    /** Replaces the lists of options and commands in the help of the top-level command with the overview. */
    public static void installInUsageHelp(UsageMessageSpec help) {
        help.sectionKeys(List.of(
                UsageMessageSpec.SECTION_KEY_SYNOPSIS_HEADING,
                UsageMessageSpec.SECTION_KEY_SYNOPSIS,
                UsageMessageSpec.SECTION_KEY_DESCRIPTION,
                UsageMessageSpec.SECTION_KEY_COMMAND_LIST,
                UsageMessageSpec.SECTION_KEY_FOOTER));
        help.sectionMap().put(UsageMessageSpec.SECTION_KEY_COMMAND_LIST, _ -> "\n" + COMMANDS);
    }
}
