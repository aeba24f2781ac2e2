package dev.runbook.etcd.backup.schedule;

import dev.runbook.engine.formats.io.Resources;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;

/**
 * Renders a schedule as a CronJob and its ServiceAccount. The output refers to the ConfigMap and Secret that hold the
 * job's files but does not include them.
 *
 * @param image a container image with {@code runbook} on its PATH
 * @param files the paths of the files for the ConfigMap
 * @param clusters the paths of inventories in one directory, each of which gets its own run, or an empty list for a
 *     single run
 */
public record CronJobManifestRenderer(ScheduledRun run, String image, List<String> clusters, List<String> files) {
    private static final String FILES = ScheduledRun.CONFIG_DIRECTORY + "/files";
    public static final String SECRET = ScheduledRun.CONFIG_DIRECTORY + "/secret";
    private static final String CLUSTERS = ScheduledRun.CONFIG_DIRECTORY + "/clusters";

    private static final int PARALLELISM = 5;

    /** The maximum number of attempts for a scheduled job. A failed job is retried once. */
    private static final int MAX_ATTEMPTS = 2;

    public CronJobManifestRenderer {
        clusters = List.copyOf(clusters);
        files = files.stream().distinct().toList();
    }

    /** Returns the Kubernetes objects as a single YAML file, keyed by file name. */
    public Map<String, String> render() throws InvalidScheduleException {
        validateConfigMapKeys(files);
        validateConfigMapKeys(clusters);
        return buildCronJob().renderFile("""
            # Create the following objects from files first. If a file changes, delete its object and create it again:
            %s# The optional Secret %s-environment can provide environment variables, such as RUNBOOK_BECOME_PASSWORD.
            # Files on the pod's disk are lost when the pod ends, so the runbook must send backups to a remote store.
            """.formatted(renderSetupInstructions(), run.name()));
    }

    private CronJob buildCronJob() throws InvalidScheduleException {
        var cronJob = CronJob.of("cronjob.yml", run.name()).withSchedule(run.times(), run.zone());
        var job = cronJob.job();
        var arguments = new ArrayList<>(run.credentials().relocate(run.buildCommand(), SECRET));
        arguments.replaceAll(word -> files.contains(word) ? FILES + "/" + extractFileName(word) : word);
        arguments.replaceAll(CronJob::escapeArgument);
        int rounds = 1;
        if (clusters.isEmpty()) {
            job.put("backoffLimit", MAX_ATTEMPTS - 1);
        } else {
            int indexes = clusters.size() + 1;
            rounds = Math.ceilDiv(indexes, PARALLELISM);
            job.put("completionMode", "Indexed");
            job.put("completions", indexes);
            job.put("parallelism", PARALLELISM);
            job.put("backoffLimitPerIndex", MAX_ATTEMPTS - 1);
            // Tolerate the failure of every index of the indexed Kubernetes Job, so that a failed run on one cluster
            // never prevents the runs on the other clusters.
            job.put("maxFailedIndexes", indexes);
            var script = Resources.readText(CronJob.class, "each-cluster.sh");
            arguments.addAll(0, List.of("/bin/sh", "-c", script, "sh", CLUSTERS, Integer.toString(clusters.size())));
            cronJob.mountVolume("clusters", CLUSTERS, "configMap").put("name", run.name() + "-clusters");
        }
        job.put("activeDeadlineSeconds", run.timeout().toSeconds() * rounds * MAX_ATTEMPTS);
        cronJob.setCommand(image, arguments, run.timeout());
        return cronJob;
    }

    /** Returns YAML comments with the commands that create the ConfigMaps and the Secret. */
    private String renderSetupInstructions() throws InvalidScheduleException {
        var credentials = run.credentials();
        var secrets = new ArrayList<>(List.of("ssh-key=KEY", "known_hosts=FILE"));
        credentials.files().stream()
                .skip(secrets.size())
                .forEach(file -> secrets.add(
                        file.endsWith("/" + credentials.nameOf(file)) ? file : credentials.nameOf(file) + "=" + file));
        var commands = renderCreateCommand("configmap " + run.name(), files)
                + renderCreateCommand("secret generic " + run.name(), secrets);
        if (!clusters.isEmpty()) {
            var directory = clusters.getFirst().substring(0, clusters.getFirst().lastIndexOf('/'));
            commands += renderCreateCommand("configmap " + run.name() + "-clusters", List.of(directory));
        }
        return commands;
    }

    private static String renderCreateCommand(String object, List<String> files) throws InvalidScheduleException {
        var command = new StringBuilder("#   kubectl create " + object);
        for (var file : files) {
            command.append(" --from-file=").append(CronJob.quoteInComment(file));
        }
        return command + "\n";
    }

    private static String extractFileName(String file) {
        return file.substring(file.lastIndexOf('/') + 1);
    }

    /** Checks that the file names are unique and valid, because they become the keys of a ConfigMap. */
    private static void validateConfigMapKeys(List<String> files) throws InvalidScheduleException {
        var names = new HashSet<String>();
        for (var file : files) {
            if (!extractFileName(file).matches("[\\w.-]+") || !names.add(extractFileName(file))) {
                throw new InvalidScheduleException(
                        "file names in a ConfigMap must be unique and contain only letters, digits, `.`, `-` and `_`;"
                                + " rename "
                                + file);
            }
        }
    }
}
