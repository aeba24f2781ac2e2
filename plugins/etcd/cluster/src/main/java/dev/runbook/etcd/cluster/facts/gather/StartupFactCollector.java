package dev.runbook.etcd.cluster.facts.gather;

import static dev.runbook.etcd.cluster.facts.ControlPlaneComponent.API_SERVER;
import static dev.runbook.etcd.cluster.facts.ControlPlaneComponent.ETCD;
import static dev.runbook.etcd.cluster.facts.ControlPlaneComponent.KUBELET_UNIT;

import dev.runbook.api.action.HostQuery;
import dev.runbook.api.action.NodeUnreachableException;
import dev.runbook.api.facts.SystemdUnitFacts;
import dev.runbook.api.model.HostQueryResult;
import dev.runbook.api.model.SensitiveString;
import dev.runbook.engine.transport.Node;
import dev.runbook.etcd.cluster.configcheck.HostResources;
import dev.runbook.etcd.cluster.containers.StartupRequirementQuery;
import dev.runbook.etcd.cluster.facts.ApiServerFacts;
import dev.runbook.etcd.cluster.facts.EncryptionConfigFile;
import dev.runbook.etcd.cluster.facts.ManifestDirectory;
import dev.runbook.etcd.cluster.facts.MemberFacts;
import dev.runbook.etcd.cluster.facts.StartupPrerequisite;
import dev.runbook.etcd.cluster.model.StartupRequirement;
import dev.runbook.etcd.cluster.prerequisites.FilePathFlags;
import dev.runbook.etcd.cluster.prerequisites.PodPrerequisiteFinder;
import dev.runbook.etcd.cluster.prerequisites.PrerequisiteCollector;
import dev.runbook.etcd.core.client.KeyPairValidator;
import dev.runbook.etcd.core.config.SystemdUnit;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Checks that a host has the files and images that its components need to restart. Private keys are read only to verify
 * that they match their certificates, and are not kept.
 */
public final class StartupFactCollector {
    private static final Duration DEADLINE = Duration.ofSeconds(60);
    private static final int MAX_FILE_LENGTH = 256 * 1024;

    private static final Duration ADDRESS_DEADLINE = Duration.ofSeconds(30);

    private static final int MAX_TABLE_BYTES = 1 << 20;

    private static final List<HostQuery> ADDRESS_TABLES = List.of(
            new HostQuery.TextFileQuery("/proc/net/fib_trie", MAX_TABLE_BYTES),
            new HostQuery.TextFileQuery("/proc/net/if_inet6", MAX_TABLE_BYTES));

    private final Node node;
    private final PrerequisiteCollector needs = new PrerequisiteCollector();

    /** The startup prerequisites of a host, and its API server's effective flags and encryption settings. */
    public record StartupFacts(
            List<StartupPrerequisite> needs,
            Optional<EncryptionConfigFile> encryption,
            Optional<ApiServerFacts> apiServer) {
        public StartupFacts {
            needs = List.copyOf(needs);
        }
    }

    private StartupFactCollector(Node node) {
        this.node = node;
    }

    /** Checks the startup prerequisites of a host's static pods, its kubelet and its other active systemd units. */
    public static StartupFacts collectStartupFacts(
            Node node,
            Optional<ManifestDirectory> manifests,
            Map<String, SystemdUnitFacts> units,
            Optional<MemberFacts> member)
            throws NodeUnreachableException {
        return new StartupFactCollector(node).collectStartupFacts(manifests, units, member);
    }

    private StartupFacts collectStartupFacts(
            Optional<ManifestDirectory> manifests, Map<String, SystemdUnitFacts> units, Optional<MemberFacts> member)
            throws NodeUnreachableException {
        boolean pods =
                manifests.filter(directory -> !directory.manifests().isEmpty()).isPresent();
        manifests.ifPresent(directory -> directory
                .groupByComponent()
                .forEach((name, file) -> PodPrerequisiteFinder.collectPrerequisites(
                        needs,
                        name,
                        file.text(),
                        name.equals(ETCD) ? member.map(MemberFacts::flags) : Optional.empty())));
        var memberUnit = member.flatMap(MemberFacts::findUnit);
        var running = units.values().stream()
                .filter(unit -> Optional.of(unit.unit()).equals(memberUnit)
                        || (unit.unit().equals(KUBELET_UNIT) ? pods : unit.isActive()))
                .sorted(Comparator.comparing(SystemdUnitFacts::unit))
                .toList();
        var texts = readEnvironmentFiles(running);
        running.forEach(unit -> new SystemdUnitPrerequisiteFinder(unit)
                .add(
                        needs,
                        texts,
                        Optional.of(unit.unit()).equals(memberUnit)
                                ? member.map(MemberFacts::flags)
                                : Optional.empty()));
        addReferencedFiles();
        var encryption = readEncryptionConfig(units);
        return new StartupFacts(checkPrerequisites(), encryption, collectApiServerFacts(units));
    }

    private Map<String, String> readEnvironmentFiles(List<SystemdUnitFacts> units) throws NodeUnreachableException {
        return readTextFiles(units.stream()
                .flatMap(unit -> SystemdUnit.tryParseSystemctlShowOutput(unit.formatProperties()).stream())
                .flatMap(service -> service.environmentFiles().stream())
                .map(SystemdUnit.EnvironmentFileReference::path)
                .toList());
    }

    private Map<String, String> readTextFiles(List<String> paths) throws NodeUnreachableException {
        var distinctPaths = List.copyOf(new LinkedHashSet<>(paths));
        var texts = new HashMap<String, String>();
        if (distinctPaths.isEmpty()) {
            return texts;
        }
        var results = node.query(
                distinctPaths.stream()
                        .map(path -> (HostQuery) new HostQuery.TextFileQuery(path, MAX_FILE_LENGTH))
                        .toList(),
                DEADLINE);
        for (int index = 0; index < distinctPaths.size(); index++) {
            if (results.get(index) instanceof HostQueryResult.TextResult(var text)) {
                texts.put(distinctPaths.get(index), text);
            }
        }
        return texts;
    }

    private void addReferencedFiles() throws NodeUnreachableException {
        var files = new ArrayList<>(needs.kubeconfigs());
        needs.requirements().stream()
                .filter(need -> need.component().equals("kubelet"))
                .filter(StartupRequirement.RequiredPath.class::isInstance)
                .map(StartupRequirement.RequiredPath.class::cast)
                .filter(need -> need.path().endsWith(".yaml") || need.path().endsWith(".conf"))
                .forEach(need -> files.add(new PrerequisiteCollector.Kubeconfig(
                        need.component(), need.path(), need.user(), Optional::of)));
        var texts = readTextFiles(
                files.stream().map(PrerequisiteCollector.Kubeconfig::path).toList());
        for (var file : files) {
            PrerequisiteCollector.findReferencedFiles(texts.getOrDefault(file.path(), ""))
                    .flatMap(named -> file.toHostPath().apply(named).stream())
                    .forEach(path -> needs.addPath(
                            file.component(), StartupRequirement.RequiredFileType.FILE, path, file.user()));
        }
    }

    private Optional<ApiServerFacts> collectApiServerFacts(Map<String, SystemdUnitFacts> units)
            throws NodeUnreachableException {
        var flags = new HashMap<String, String>();
        needs.getFlags(API_SERVER).stream()
                .filter(flag -> ApiServerFacts.FLAGS.contains(flag.name()))
                .forEach(flag -> flags.merge(
                        flag.name(),
                        flag.value(),
                        (first, next) -> ApiServerFacts.LIST_FLAGS.contains(flag.name()) ? first + "," + next : next));
        var starter = needs.getFlags(API_SERVER).isEmpty()
                ? ApiServerFacts.OTHER_STARTERS.stream()
                        .filter(units::containsKey)
                        .findFirst()
                : Optional.of(API_SERVER);
        if (starter.isEmpty()) {
            return Optional.empty();
        }
        var written = new ApiServerFacts(starter.get(), flags, List.of());
        return Optional.of(
                written.resolveAddresses().isEmpty()
                        ? new ApiServerFacts(starter.get(), flags, readHostAddresses(node))
                        : written);
    }

    /** Reads the API server's EncryptionConfiguration, so that its keys can be compared with those a snapshot needs. */
    private Optional<EncryptionConfigFile> readEncryptionConfig(Map<String, SystemdUnitFacts> units)
            throws NodeUnreachableException {
        var source = needs;
        var unit = units.get(API_SERVER + ".service");
        if (unit != null && needs.getFlags(API_SERVER).isEmpty()) {
            // The prerequisites of a stopped unit are not checked, but a restore starts the unit.
            source = new PrerequisiteCollector();
            new SystemdUnitPrerequisiteFinder(unit).add(source, readEnvironmentFiles(List.of(unit)), Optional.empty());
        }
        var path = source.encryptionConfigurationPaths().stream().findFirst();
        if (path.isEmpty()) {
            return Optional.empty();
        }
        var text = Optional.ofNullable(readTextFiles(List.of(path.get())).get(path.get()));

        return Optional.of(new EncryptionConfigFile(path.get(), text.map(SensitiveString::new)));
    }

    /** Checks requirements with one round trip. A requirement that the host cannot check counts as met. */
    static List<StartupPrerequisite> checkOnHost(Node node, List<StartupRequirement> requirements)
            throws NodeUnreachableException {
        if (requirements.isEmpty()) {
            return List.of();
        }
        var results = node.query(
                requirements.stream()
                        .map(need -> (HostQuery) new StartupRequirementQuery(need))
                        .toList(),
                DEADLINE);
        var checked = new ArrayList<StartupPrerequisite>();
        for (int index = 0; index < requirements.size(); index++) {
            checked.add(new StartupPrerequisite(
                    requirements.get(index),
                    results.get(index) instanceof HostQueryResult.RequirementCheckResult(var reason)
                            ? reason
                            : Optional.empty()));
        }
        return List.copyOf(checked);
    }

    private List<StartupPrerequisite> checkPrerequisites() throws NodeUnreachableException {
        var all = needs.requirements();
        var lacks = new HashMap<StartupRequirement, String>();
        for (var checked : checkOnHost(node, all)) {
            checked.unmetReason().ifPresent(reason -> lacks.put(checked.requirement(), reason));
        }
        lacks.putAll(findKeysNotMatchingCertificates(all.stream()
                .filter(need -> !lacks.containsKey(need)
                        && needs.certificatePathsByPrivateKey().containsKey(need))
                .toList()));
        return all.stream()
                .map(need -> new StartupPrerequisite(need, Optional.ofNullable(lacks.get(need))))
                .toList();
    }

    private Map<StartupRequirement, String> findKeysNotMatchingCertificates(List<StartupRequirement> keys)
            throws NodeUnreachableException {
        var texts = readTextFiles(keys.stream()
                .flatMap(key -> Stream.of(needs.getCertificatePath(key), key.describe()))
                .toList());
        var mismatched = new HashMap<StartupRequirement, String>();
        for (var key : keys) {
            var certificate = needs.getCertificatePath(key);
            if (texts.containsKey(certificate) && texts.containsKey(key.describe())) {
                KeyPairValidator.findMismatch(
                                texts.getOrDefault(certificate, ""), texts.getOrDefault(key.describe(), ""))
                        .ifPresent(reason -> mismatched.put(key, reason + " (" + certificate + ")"));
            }
        }
        return mismatched;
    }

    /** Returns the host's IP addresses, or an empty list if they cannot be read. */
    public static List<String> readHostAddresses(Node node) throws NodeUnreachableException {
        var results = node.query(ADDRESS_TABLES, ADDRESS_DEADLINE);
        return HostResources.parseAddresses(
                getQueryResultText(results.getFirst()) + "\n" + getQueryResultText(results.getLast()));
    }

    private static String getQueryResultText(HostQueryResult result) {
        return result instanceof HostQueryResult.TextResult(var text) ? text : "";
    }

    /**
     * Finds the files that a systemd unit needs: its unit file, its binary, its environment files, and any files named
     * in its flags.
     */
    private record SystemdUnitPrerequisiteFinder(SystemdUnitFacts unit) {
        /**
         * Registers with the given collector the files and other resources that the systemd unit needs in order to
         * start.
         *
         * @param texts the contents of the environment files that exist, by path
         * @param flags the effective flags if they are known, or empty to use the flags on the command line
         */
        void add(PrerequisiteCollector needs, Map<String, String> texts, Optional<Map<String, String>> flags) {
            var component = unit.unit().replaceFirst("\\.service$", "");
            var fragment = getProperty("FragmentPath");
            if (fragment.startsWith("/")) {
                // Treat the unit file as a prerequisite. If the file is missing, systemd unloads the unit when a run
                // executes daemon-reload.
                needs.addPath(component, StartupRequirement.RequiredFileType.PLAIN_FILE, fragment, Optional.empty());
            }
            var service = SystemdUnit.tryParseSystemctlShowOutput(unit.formatProperties());
            service.stream()
                    .flatMap(found -> found.environmentFiles().stream())
                    .filter(file -> !file.optional())
                    .forEach(file -> needs.addPath(
                            component, StartupRequirement.RequiredFileType.PLAIN_FILE, file.path(), Optional.empty()));
            var arguments = service.map(found -> found.expandCommand(found.readEnvironment(texts)))
                    .orElse(List.of());
            // If a wrapper such as nice or numactl starts the component, the component's own binary is also a
            // prerequisite.
            Stream.concat(
                            arguments.stream().limit(1),
                            arguments.stream()
                                    .filter(argument -> argument.startsWith("/") && argument.endsWith("/" + component)))
                    .forEach(path -> needs.addPath(
                            component, StartupRequirement.RequiredFileType.PROGRAM, path, Optional.empty()));
            // Take --config-file from the command line. If that flag is set, etcd's effective flags come from the
            // configuration file and do not include --config-file itself.
            var used =
                    new ArrayList<FilePathFlags.CommandLineFlag>(FilePathFlags.parseCommandLineFlags(arguments).stream()
                            .filter(flag -> flags.isEmpty() || flag.name().equals("config-file"))
                            .toList());
            flags.ifPresent(
                    known -> known.forEach((name, value) -> used.add(new FilePathFlags.CommandLineFlag(name, value))));
            needs.addFilesFromFlags(component, used, unit.findUser(), Optional::of);
        }

        private String getProperty(String name) {
            return unit.properties().getOrDefault(name, "");
        }
    }
}
