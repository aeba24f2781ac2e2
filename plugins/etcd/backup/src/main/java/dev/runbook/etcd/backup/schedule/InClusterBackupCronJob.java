package dev.runbook.etcd.backup.schedule;

import java.time.Duration;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A CronJob that backs up etcd from a control-plane node without SSH. The pod has access only to the node's network and
 * to the required certificates.
 *
 * @param image a container image with {@code runbook} on its PATH
 * @param store the S3 store for this cluster's backups
 * @param endpoints the etcd client URLs as seen from the node
 * @param files the paths on the node for the {@code backups create} options {@code --cacert}, {@code --cert} and
 *     {@code --key}, keyed by option
 * @param recipients the age public keys, or an empty list to disable encryption
 * @param signingKey the path on the controller of the key that signs manifests
 */
public record InClusterBackupCronJob(
        String name,
        String image,
        String store,
        List<String> endpoints,
        Map<String, String> files,
        List<String> recipients,
        Optional<String> signingKey,
        String times,
        Optional<ZoneId> zone,
        Duration timeout) {
    private static final String SECRET = "/etc/runbook/secret";
    private static final String KEY = "signing-key";

    /** The time added to the pod's deadline, so that the CLI can time out and report why before the pod is killed. */
    private static final Duration GRACE = Duration.ofMinutes(2);

    public InClusterBackupCronJob {
        endpoints = List.copyOf(endpoints);
        files = new LinkedHashMap<>(files);
        recipients = List.copyOf(recipients);
    }

    /** Returns the Kubernetes objects as a single YAML file, keyed by file name. */
    public Map<String, String> render() throws InvalidScheduleException {
        if (!store.startsWith("s3://") || store.matches(".*[?&](ca|profile)=.*")) {
            throw new InvalidScheduleException(
                    "the store must be s3://BUCKET/DIRECTORY without ca= or profile=, because a pod has no persistent"
                            + " disk, no SSH key and no access to files on this machine; got "
                            + store);
        }
        var cronJob = CronJob.of("in-cluster.yml", name).withSchedule(times, zone);
        var arguments = new ArrayList<>(List.of("runbook", "backups", "create", store));
        arguments.addAll(List.of("--endpoint", String.join(",", endpoints)));
        var mounted = new LinkedHashMap<String, String>();
        files.forEach((option, file) -> {
            arguments.addAll(List.of(option, file));
            mounted.putIfAbsent(file, option.substring(2));
        });
        mounted.forEach((file, volume) ->
                cronJob.mountVolume(volume, file, "hostPath").put("path", file).put("type", "File"));
        recipients.forEach(recipient -> arguments.addAll(List.of("--encrypt-to", recipient)));
        if (recipients.isEmpty()) {
            arguments.add("--allow-unencrypted");
        }
        if (signingKey.isPresent()) {
            arguments.addAll(List.of("--sign-with", SECRET + "/" + KEY));
            cronJob.mountVolume("secret", SECRET, "secret")
                    .put("secretName", name)
                    .put("defaultMode", 0400);
        }
        arguments.addAll(List.of("--timeout", Long.toString(timeout.toMinutes())));
        arguments.replaceAll(CronJob::escapeArgument);
        cronJob.setCommand(image, arguments, timeout.plus(GRACE));
        return cronJob.renderFile(renderSetupInstructions());
    }

    private String renderSetupInstructions() throws InvalidScheduleException {
        var create = "#   kubectl -n kube-system create secret generic " + name;
        return "# Unless the pod has an IAM role, provide the store credentials as AWS_ACCESS_KEY_ID and"
                + " AWS_SECRET_ACCESS_KEY:\n"
                + create + "-environment --from-env-file=FILE\n"
                + (signingKey.isEmpty()
                        ? ""
                        : "# Also provide the signing key:\n" + create + " --from-file="
                                + CronJob.quoteInComment(KEY + "=" + signingKey.get()) + "\n")
                + "# The pod runs as root on the host network, which the namespace must allow.\n";
    }
}
