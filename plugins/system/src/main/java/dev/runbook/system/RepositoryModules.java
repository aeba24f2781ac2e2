package dev.runbook.system;

import dev.runbook.api.step.ModuleArguments;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Turns Ansible's modules for package repositories into the parameters of the steps that write their files. */
final class RepositoryModules {
    private static final List<String> DEB822_FLAGS = List.of(
            "allow_downgrade_to_insecure",
            "allow_insecure",
            "allow_weak",
            "by_hash",
            "check_date",
            "check_valid_until",
            "enabled",
            "pdiffs",
            "trusted");
    private static final List<String> DEB822_LISTS =
            List.of("architectures", "components", "languages", "suites", "targets", "types", "uris");

    private RepositoryModules() {}

    /** Adapts {@code apt_repository} to {@code lineinfile}. The name of the file is the one that Ansible derives. */
    static void adaptSourceLine(ModuleArguments arguments) {
        var line = arguments.takeText("repo").strip().replaceAll("\\s+", " ");
        if (!line.matches("deb(-src)? .*")) {
            throw new IllegalArgumentException("`repo` must be a line of sources.list. A PPA is not supported");
        }
        var address = line.replaceAll("\\[[^]]+]|\\w+://", "")
                .strip()
                .split(" +", -1)[1]
                .replaceFirst(".*@", "");
        var name = arguments.takeText(
                "filename", address.replaceAll("[^a-zA-Z0-9]+", " ").strip().replace(' ', '_'));
        arguments
                .ignore("update_cache", "update-cache", "validate_certs", "install_python_apt", "codename")
                .ignore("update_cache_retries", "update_cache_retry_max_delay")
                .put("path", "/etc/apt/sources.list.d/" + name + ".list")
                .put("line", line)
                .put("create", true)
                .flags()
                .add(PackageStep.LISTS_OUTDATED);
        if (!"absent".equals(arguments.values().get("state"))) {
            arguments.values().putIfAbsent("mode", "0644");
        }
    }

    /** Adapts {@code deb822_repository} to {@code apt-source}. */
    static void adaptDeb822(ModuleArguments arguments) {
        var fields = new TreeMap<String, Object>(Map.of("types", "deb"));
        for (var key : DEB822_FLAGS) {
            if (arguments.values().containsKey(key)) {
                fields.put(key, arguments.takeFlag(key, false) ? "yes" : "no");
            }
        }
        for (var key : DEB822_LISTS) {
            if (arguments.values().get(key) instanceof List<?> items) {
                arguments.put(key, items.stream().map(String::valueOf).collect(Collectors.joining(" ")));
            }
            if (arguments.values().containsKey(key)) {
                fields.put(key, arguments.takeText(key).replace(',', ' '));
            }
        }
        for (var key : List.of("date_max_future", "inrelease_path", "signed_by")) {
            if (arguments.values().containsKey(key)) {
                fields.put(key, arguments.takeText(key));
            }
        }
        arguments.ignore("install_python_debian").put("fields", fields).flags().add(PackageStep.LISTS_OUTDATED);
    }
}
