package dev.runbook.system;

import dev.runbook.api.step.ModuleArguments;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Turns Ansible's modules for package repositories into the parameters of the steps that write their files. */
final class RepositoryModules {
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
                .ignore("update_cache", "update-cache", "validate_certs", "install_python_apt")
                .put("path", "/etc/apt/sources.list.d/" + name + ".list")
                .put("line", line)
                .put("create", true)
                .flags()
                .add(PackageStep.LISTS_OUTDATED);
        if (!"absent".equals(arguments.values().get("state"))) {
            arguments.values().putIfAbsent("mode", "0644");
        }
    }

    /** Adapts {@code deb822_repository} to {@code copy}. */
    static void adaptDeb822(ModuleArguments arguments) {
        var name = arguments
                .ignoreIf("state", "present")
                .ignore("install_python_debian")
                .takeText("name");
        var fields = new TreeMap<String, Object>(Map.of("name", name, "types", "deb"));
        for (var key :
                List.of("architectures", "components", "enabled", "signed_by", "suites", "trusted", "types", "uris")) {
            arguments.take(key).ifPresent(value -> fields.put(key, value));
        }
        if (!fields.getOrDefault("signed_by", "/").toString().startsWith("/")) {
            throw new IllegalArgumentException(
                    "`signed_by` must be the path of a key. Download the key in an earlier task");
        }
        var content = new StringBuilder();
        fields.forEach((key, value) -> content.append(
                        switch (key) {
                            case "name" -> "X-Repolib-Name";
                            case "uris" -> "URIs";
                            case "signed_by" -> "Signed-By";
                            default -> Character.toUpperCase(key.charAt(0)) + key.substring(1);
                        })
                .append(": ")
                .append(
                        switch (value) {
                            case List<?> items ->
                                items.stream().map(String::valueOf).collect(Collectors.joining(" "));
                            case Boolean flag -> flag ? "yes" : "no";
                            default -> value;
                        })
                .append('\n'));
        var slug = name.toLowerCase(Locale.ROOT).replaceAll("[_\\s]+", "-").replaceAll("[^a-z0-9-]", "");
        arguments.put("dest", "/etc/apt/sources.list.d/" + slug + ".sources").put("content", content.toString());
        arguments.values().putIfAbsent("mode", "0644");
        arguments.flags().add(PackageStep.LISTS_OUTDATED);
    }
}
