package dev.runbook.etcd.cluster.configcheck;

import dev.runbook.api.model.HostQueryResult;
import dev.runbook.api.model.SecretMasker;
import dev.runbook.etcd.cluster.configcheck.ConfigurationFault.Certainty;
import dev.runbook.etcd.cluster.containers.StartupRequirementQuery;
import dev.runbook.etcd.cluster.model.StartupRequirement;
import java.time.Instant;
import java.util.List;
import java.util.regex.Pattern;

/** Reads containerd's effective configuration, and checks it against the images on the host and against the kubelet. */
record ContainerdSettingsReader(ComponentConfiguration configuration, ComponentConfiguration kubelet) {
    /** Matches a table header or an assignment. containerd prints each on one line, so no TOML parser is needed. */
    private static final Pattern LINE = Pattern.compile("(?m)^ *(?:\\[+([^]\\n]+)]+|(\\S+) = (.*))$");

    void read() {
        var binary = configuration.findValue("command").filter(command -> command.matches("/\\S*/containerd"));
        if (binary.isEmpty()) {
            return;
        }
        var file = configuration.findValue("--config", "--c").orElse("/etc/containerd/config.toml");
        // Only the modification time is needed from the file itself.
        configuration.resources().lookUpFile(file);
        var output = configuration
                .resources()
                .lookUpText(new ConfigurationQuery(ConfigurationQuery.Subject.CONTAINERD, List.of(binary.get(), file)));
        output.lines()
                .filter(line -> line.startsWith("containerd: "))
                .findFirst()
                .ifPresent(error -> configuration.addFault(
                        "configuration",
                        file,
                        Certainty.LIKELY,
                        file + " is rejected by " + SecretMasker.maskSecrets(error),
                        "correct " + file));
        addSettings(output, file);
        configuration
                .find("disabled_plugins")
                .filter(setting -> setting.value().matches(".*\\bcri\\b.*"))
                .ifPresentOrElse(
                        setting -> configuration.reject(
                                setting,
                                Certainty.LIKELY,
                                "the kubelet needs the CRI plugin",
                                "remove cri from the list"),
                        () -> {
                            configuration
                                    .find("cri.sandbox_image", "images.pinned_images.sandbox")
                                    .ifPresent(this::checkSandboxImage);
                            configuration
                                    .find(
                                            "cri.containerd.default_runtime_name",
                                            "runtime.containerd.default_runtime_name")
                                    .ifPresent(this::checkCgroupDriver);
                        });
    }

    private void addSettings(String output, String file) {
        var table = "";
        for (var line : LINE.matcher(output.replace("\"", "").replace("'", ""))
                .results()
                .toList()) {
            if (line.group(1) != null) {
                table = line.group(1).replaceFirst("^plugins\\.io\\.containerd\\.(grpc|cri)\\.v1\\.", "") + ".";
            } else if (table.contains(".auth") || table.contains(".header")) {
                configuration.add(ComponentSetting.ofSecret(table + line.group(2), line.group(3), file, "command"));
            } else {
                configuration.add(ComponentSetting.of(table + line.group(2), line.group(3), file, "command"));
            }
        }
    }

    private void checkSandboxImage(ComponentSetting image) {
        var query = new StartupRequirementQuery(
                new StartupRequirement.RequiredImage(configuration.component(), image.value(), false));
        if (configuration.resources().lookUp(query).orElse(null)
                        instanceof HostQueryResult.RequirementCheckResult(var reason)
                && reason.isPresent()) {
            configuration.reject(
                    image,
                    Certainty.LIKELY,
                    "that sandbox image, which every pod needs, is not present on the host",
                    "pull or import the image, or correct its name");
        }
    }

    private void checkCgroupDriver(ComponentSetting runtime) {
        var option = runtime.name().replaceFirst("[^.]+$", "runtimes.") + runtime.value() + ".options.SystemdCgroup";
        var value = configuration.findValue(option).orElse("false");
        // A kubelet of version 1.31 or later asks containerd 2, which has the table "runtime", for the driver.
        var certainty = runtime.name().startsWith("cri.") ? Certainty.LIKELY : Certainty.POSSIBLE;
        kubelet.find("--cgroup-driver", "cgroupDriver")
                .filter(driver -> driver.value().equals("systemd") != value.equals("true"))
                .ifPresent(driver -> {
                    var times = configuration.resources().modificationTimes();
                    boolean kubeletChangedLast = times.getOrDefault(driver.file(), Instant.MIN)
                            .isAfter(times.getOrDefault(runtime.file(), Instant.MIN));
                    (kubeletChangedLast ? kubelet : configuration)
                            .addFault(
                                    "cgroup driver",
                                    kubeletChangedLast ? driver.file() : runtime.file(),
                                    certainty,
                                    "the cgroup drivers differ: the kubelet's " + driver.name() + " is "
                                            + driver.value() + ", but containerd's SystemdCgroup is " + value,
                                    "set the same cgroup driver in " + driver.file() + " and " + runtime.file());
                });
    }
}
