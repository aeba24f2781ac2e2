package dev.runbook.engine.language.inventory;

import dev.runbook.api.model.Problem;
import dev.runbook.engine.crypto.FileFormat;
import dev.runbook.engine.formats.io.SearchPath;
import dev.runbook.engine.formats.yaml.YamlDialect;
import dev.runbook.engine.formats.yaml.YamlDocument;
import dev.runbook.engine.language.inventory.source.InvocationEnvironment;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.StringJoiner;
import java.util.function.Consumer;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/** Reads the hosts that an inventory script or {@code ansible-inventory} prints. Both use the format of Ansible's inventory plugin {@code script}. */
record DynamicInventoryReader(
        UnresolvedInventory draft, InvocationEnvironment environment, Consumer<Problem> problems) {
    private static final Duration TIMEOUT = Duration.ofMinutes(5);
    private static final String META = "_meta";
    private static final String UNSAFE = "__ansible_unsafe";
    private static final String VAULT = "__ansible_vault";

    /** Returns whether a file is a script or a binary. The mode does not decide, because some file systems make every file executable. */
    static boolean isProgram(Path file) {
        var start = FileFormat.readStart(file);
        return start.startsWith("#!") || start.startsWith("\177ELF");
    }

    void readScript(Path file, String name) {
        if (!Files.isExecutable(file)) {
            problems.accept(Problem.onCommandLine(
                    "inventory-script",
                    name + " is a script, but is not executable",
                    "if the script prints an inventory, make it executable"));
            return;
        }
        var script = new InventoryProgram(file, environment.workingDirectory(), environment.ansible(), TIMEOUT);
        try {
            addHosts(name, convert(script.run(List.of("--list")), script));
        } catch (IOException e) {
            problems.accept(Problem.onCommandLine(
                    "inventory-script",
                    "cannot read the hosts from the script " + name + ": " + e.getMessage(),
                    "run the script with --list, and check its output"));
        }
    }

    /**
     * Reads the newest source of the inventory through Ansible. Ansible also gets the earlier sources, because a plugin such as {@code constructed} works on their hosts.
     *
     * @param needsVariableFiles whether the plugin reads {@code group_vars} and {@code host_vars}
     */
    void readThroughAnsible(String name, String code, boolean needsVariableFiles) {
        var binary = SearchPath.findExecutable("ansible-inventory", environment.ansible());
        if (binary.isEmpty()) {
            problems.accept(Problem.onCommandLine(
                    code,
                    "only Ansible can read " + name + ", but ansible-inventory is not in the PATH",
                    "install ansible-core. Alternatively, on another machine, " + draft.exportHint));
            return;
        }
        var variables = new HashMap<>(environment.ansible());
        // By default, Ansible skips a source that fails, and exits with status 0.
        variables.put("ANSIBLE_INVENTORY_ANY_UNPARSED_IS_FAILED", "true");
        variables.put("ANSIBLE_VERBOSITY", "0");
        if (!needsVariableFiles) {
            // The loader reads those files itself, so Ansible needs no password for them.
            variables.put("ANSIBLE_VARS_ENABLED", "");
        }
        var arguments = new ArrayList<>(List.of("--list", "--export"));
        draft.readSources.forEach(source -> arguments.add("--inventory=" + source));
        var ansible = new InventoryProgram(binary.get(), environment.workingDirectory(), variables, TIMEOUT);
        try {
            var listing = ansible.run(arguments);
            listing.path(META).path("hostvars").forEach(DynamicInventoryReader::removeSopsValues);
            listing.forEach(group -> removeSopsValues(group.path("vars")));
            addHosts(name, convert(listing, ansible));
        } catch (IOException e) {
            problems.accept(Problem.onCommandLine(
                    code,
                    "cannot read the hosts from " + name + ": " + e.getMessage(),
                    "check the file, and that Ansible has the plugin and its credentials"));
        }
    }

    /** Ansible repeats the ciphertext of an earlier source, which must not replace the decrypted value. */
    private static void removeSopsValues(JsonNode variables) {
        if (variables instanceof ObjectNode object) {
            object.removeIf(value -> value.toString().contains("\"ENC[AES256_GCM,"));
        }
    }

    /** Converts a listing to the structure of a YAML inventory. */
    private static ObjectNode convert(JsonNode listing, InventoryProgram program) throws IOException {
        var inventory = JsonNodeFactory.instance.objectNode();
        // Ansible sorts the keys, so only the children of "all" have the original order.
        var names =
                new LinkedHashSet<>(listNames(listing.path(InventoryGroup.ALL).path("children"), InventoryGroup.ALL));
        names.addAll(listing.propertyNames());
        names.remove(META);
        var knownHosts = new HashSet<String>();
        var hostVariables = listing.path(META).path("hostvars");
        for (var name : names) {
            var source = listing.path(name);
            if (source.isObject()
                    && !source.isEmpty()
                    && !source.has("hosts")
                    && !source.has("vars")
                    && !source.has("children")) {
                throw new IOException("group " + name + " has none of the keys hosts, vars and children");
            }
            var group = inventory.putObject(name);
            var hosts = group.putObject("hosts");
            for (var host : listNames(source.isObject() ? source.path("hosts") : source, name)) {
                if (knownHosts.add(host)) {
                    hosts.set(
                            host,
                            hostVariables.isObject() ? hostVariables.get(host) : program.run(List.of("--host", host)));
                } else if (!hosts.has(host)) {
                    hosts.putNull(host);
                }
            }
            var children = group.putObject("children");
            listNames(source.path("children"), name).forEach(children::putObject);
            group.set("vars", source.get("vars"));
        }
        return inventory;
    }

    private static List<String> listNames(JsonNode list, String group) throws IOException {
        var invalid = "the hosts and the children of group " + group + " must be lists of names";
        if (!list.isArray() && !list.isMissingNode()) {
            throw new IOException(invalid);
        }
        var names = new ArrayList<String>();
        for (var item : list) {
            var name = item.has(UNSAFE) ? item.path(UNSAFE) : item;
            if (!name.isString() || name.asString().isEmpty()) {
                throw new IOException(invalid);
            }
            names.add(name.asString());
        }
        return names;
    }

    private void addHosts(String name, JsonNode inventory) {
        var document = YamlDocument.parse(name + " (output)", toYaml(inventory), YamlDialect.INVENTORY);
        document.problems().forEach(problems);
        document.root().ifPresent(new YamlInventoryParser(draft, problems)::read);
    }

    /** Restores the tags that JSON lacks. Each entry gets its own line, so that an error does not quote the password next to it. */
    private static String toYaml(JsonNode value) {
        if (value.has(UNSAFE)) {
            return "!unsafe " + value.path(UNSAFE);
        }
        if (value.has(VAULT)) {
            return "!vault " + value.path(VAULT);
        }
        if (value.isObject()) {
            var entries = new StringJoiner(",\n", "{\n", "\n}");
            value.forEachEntry(
                    (key, item) -> entries.add(JsonNodeFactory.instance.stringNode(key) + ": " + toYaml(item)));
            return entries.toString();
        }
        if (value.isArray()) {
            var items = new StringJoiner(", ", "[", "]");
            value.forEach(item -> items.add(toYaml(item)));
            return items.toString();
        }
        // In YAML 1.1, an exponent needs a sign.
        return value.isNumber() ? value.toString().replaceFirst("E(?=\\d)", "E+") : value.toString();
    }
}
