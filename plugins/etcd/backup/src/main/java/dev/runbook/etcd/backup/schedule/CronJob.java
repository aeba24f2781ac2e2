package dev.runbook.etcd.backup.schedule;

import dev.runbook.engine.formats.io.Resources;
import dev.runbook.engine.transport.shell.script.ShellQuoter;
import dev.runbook.etcd.core.objects.KubectlYamlWriter;
import java.time.Duration;
import java.time.ZoneId;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import tools.jackson.databind.node.ObjectNode;
import tools.jackson.dataformat.yaml.YAMLMapper;

/**
 * A single-container CronJob, built from a classpath template in which {@code NAME} is the placeholder for the job's
 * name.
 */
record CronJob(String name, ObjectNode object) {
    static CronJob of(String template, String name) {
        return new CronJob(name, (ObjectNode) YAMLMapper.shared()
                .readTree(Resources.readText(CronJob.class, template).replaceAll("NAME([\\w-]*)", "'" + name + "$1'")));
    }

    CronJob withSchedule(String times, Optional<ZoneId> zone) throws InvalidScheduleException {
        object.withObject("/spec")
                .put("schedule", CrontabRenderer.validateCronExpression(times))
                .put("timeZone", zone.map(Object::toString).orElse("Etc/UTC"));
        return this;
    }

    ObjectNode job() {
        return object.withObject("/spec/jobTemplate/spec");
    }

    ObjectNode pod() {
        return job().withObject("/template/spec");
    }

    ObjectNode container() {
        return (ObjectNode) pod().withArray("containers").get(0);
    }

    void setCommand(String image, List<String> arguments, Duration timeout) {
        pod().put("activeDeadlineSeconds", timeout.toSeconds());
        container().put("image", image);
        arguments.forEach(container().withArray("command")::add);
    }

    /**
     * Escapes a command argument. Kubernetes expands {@code $(NAME)} in commands and reduces {@code $$} to a single
     * dollar sign.
     */
    static String escapeArgument(String argument) {
        return argument.replace("$", "$$");
    }

    /**
     * Mounts a volume of the given type, such as {@code secret}, and returns the JSON object for the volume's settings.
     */
    ObjectNode mountVolume(String volume, String path, String kind) {
        var mount = container().withArray("volumeMounts").addObject();
        mount.put("name", volume).put("mountPath", path).put("readOnly", true);
        return pod().withArray("volumes").addObject().put("name", volume).withObject("/" + kind);
    }

    /** Quotes a path for a command in the header, where a line break would end the comment. */
    static String quoteInComment(String path) throws InvalidScheduleException {
        if (path.matches("(?s).*(\\p{Cntrl}|\\R).*")) {
            throw new InvalidScheduleException(
                    "a path cannot contain line breaks or other control characters; rename " + path);
        }
        return ShellQuoter.quote(path);
    }

    /** Renders the header comments, the ServiceAccount and the CronJob as one YAML file, keyed by file name. */
    Map<String, String> renderFile(String header) {
        var account =
                YAMLMapper.shared().createObjectNode().put("apiVersion", "v1").put("kind", "ServiceAccount");
        account.set("metadata", object.path("metadata"));
        account.put("automountServiceAccountToken", false);
        return Map.of(
                name + ".yml", header + KubectlYamlWriter.toYaml(account) + "---\n" + KubectlYamlWriter.toYaml(object));
    }
}
