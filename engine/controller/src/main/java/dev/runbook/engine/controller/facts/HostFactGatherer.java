package dev.runbook.engine.controller.facts;

import dev.runbook.api.action.CommandOptions;
import dev.runbook.api.action.RunCommandAction;
import dev.runbook.api.action.ShellScript;
import dev.runbook.api.model.ActionResult;
import dev.runbook.api.model.Problem;
import dev.runbook.api.model.Sha256;
import dev.runbook.engine.formats.text.Secrets;
import dev.runbook.engine.formats.yaml.YamlDocument;
import dev.runbook.engine.formats.yaml.YamlValue;
import dev.runbook.engine.formats.yaml.YamlValue.Mapping;
import dev.runbook.engine.formats.yaml.YamlValue.MappingEntry;
import dev.runbook.engine.formats.yaml.YamlValue.Sequence;
import dev.runbook.engine.jinja.LazyMap;
import dev.runbook.engine.language.inventory.InventoryHost;
import dev.runbook.engine.runtime.facts.FactCollector;
import dev.runbook.engine.runtime.journal.SupplementaryPlanData;
import dev.runbook.engine.runtime.plan.UnreachableHostPolicy;
import dev.runbook.engine.transport.Node;
import dev.runbook.engine.transport.NodeSet;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Gathers the host facts of expressions and templates, with the values of Ansible's {@code setup} module. */
public final class HostFactGatherer {
    /** The name under which a plan records the facts. No probe of a runbook can have this name. */
    static final String PROBE = "host facts";

    /** The lines of the script's output that are checked again. Memory and secondary addresses change on a healthy host. */
    private static final Pattern STABLE_LINE = Pattern.compile("^(ID|VERSION_ID|nodename|uname|route4)=");

    /** The output of date(1). BusyBox may print no nanoseconds. */
    private static final Pattern CLOCK = Pattern.compile(
            "(?<epoch>\\d{1,11}) (?<offset>[-+](0\\d|1[0-4])[0-5]\\d) (?<zone>\\S*) ?(?<nanos>\\d{9})?.*");

    private record Distribution(String name, String family) {}

    /** The distributions by their ID in os-release(5). Any other host has no distribution facts, rather than wrong ones. */
    private static final Map<String, Distribution> DISTRIBUTIONS = Map.of(
            "debian",
            new Distribution("Debian", "Debian"),
            "ubuntu",
            new Distribution("Ubuntu", "Debian"),
            "rhel",
            new Distribution("RedHat", "RedHat"),
            "centos",
            new Distribution("CentOS", "RedHat"),
            "rocky",
            new Distribution("Rocky", "RedHat"),
            "almalinux",
            new Distribution("AlmaLinux", "RedHat"),
            "fedora",
            new Distribution("Fedora", "RedHat"),
            "ol",
            new Distribution("OracleLinux", "RedHat"),
            "sles",
            new Distribution("SLES", "Suse"),
            "flatcar",
            new Distribution("Flatcar", "Flatcar"));

    private final Map<String, String> outputs = new TreeMap<>();
    private final Set<SupplementaryPlanData.RecordedProbeResult> otherChecks = new LinkedHashSet<>();

    /** Returns a gatherer with the facts that {@link #copyOutputs} has returned. */
    public static HostFactGatherer restore(Map<String, String> outputs) {
        var gatherer = new HostFactGatherer();
        gatherer.outputs.putAll(outputs);
        return gatherer;
    }

    /** Returns what each host has reported so far. */
    public Map<String, String> copyOutputs() {
        return Map.copyOf(outputs);
    }

    /** Queries all hosts in parallel, and returns the failures. */
    public List<Problem> gather(NodeSet fleet) {
        var command = createCommand(readScript());
        var problems = new ArrayList<>(connect(fleet));
        if (!problems.isEmpty()) {
            return problems;
        }
        NodeSet.runInParallel(
                        fleet.nodes().keySet(), host -> fleet.node(host).executeReadOnlyActionWithoutLock(command))
                .forEach((host, result) -> {
                    if (result instanceof ActionResult.SuccessResult success) {
                        outputs.put(host, success.output().orElseThrow().stdout());
                    } else {
                        problems.add(Problem.onHost(
                                host,
                                "unreachable",
                                "cannot gather the host facts: "
                                        + result.findFailure().orElseThrow().summary(),
                                "if the host is down, pass `--unreachable " + host + "` to continue without it"));
                    }
                });
        return problems;
    }

    /** Connects to all hosts in parallel, and returns the same errors as a run without host facts would. */
    public static List<Problem> connect(NodeSet fleet) {
        var problems = new ArrayList<Problem>();
        var failures = NodeSet.tryInParallel(
                fleet.nodes().keySet(), host -> fleet.node(host).connect());
        failures.forEach((host, failure) -> problems.add(UnreachableHostPolicy.withUnreachableHint(
                FactCollector.describeConnectionFailure(host, failure), Set.of(host))));
        return problems;
    }

    /** Makes up the facts of simulated hosts. */
    public void assumeSamples(List<InventoryHost> hosts) {
        for (var host : hosts) {
            var address = host.variableText("ansible_host").orElse("192.0.2." + (outputs.size() % 254 + 1));
            outputs.put(host.name(), """
                ID=debian
                VERSION_ID=13
                VERSION_CODENAME=trixie
                uname=Linux 6.12.0 x86_64
                service_mgr=systemd
                python_version=3.13.5
                selinux=disabled
                user_id=root
                user_dir=/root
                vcpus=2
                clock=1767225600 +0000 UTC 000000000
                processor_cores=2
                processor_count=1
                processor_nproc=2
                userspace_bits=64
                virtualization_type=kvm
                memory=4194304
                memfree_mb=2048
                swaptotal_mb=0
                swapfree_mb=0
                user_uid=0
                user_gid=0
                nodename=%s
                route4=dev eth0 src %s
                addresses=%s
                link=eth0 1500 up ether 02:00:00:00:00:01
                ip=eth0 inet %s/24 scope global eth0
                """.formatted(host.name(), address, address, address));
        }
    }

    /** Adds another read on which the plan rests. */
    public void addCheck(String host, RunCommandAction command, String stdout) {
        otherChecks.add(new SupplementaryPlanData.RecordedProbeResult(
                command.describe(), host, command, Map.of("stdout", Sha256.hashText(stdout)), Optional.empty()));
    }

    /** Returns the checks that notice a change of the facts before the plan is applied. */
    public Stream<SupplementaryPlanData.RecordedProbeResult> streamChecks() {
        return Stream.concat(streamFactChecks(), otherChecks.stream());
    }

    private Stream<SupplementaryPlanData.RecordedProbeResult> streamFactChecks() {
        return outputs.entrySet().stream()
                .map(output -> new SupplementaryPlanData.RecordedProbeResult(
                        PROBE,
                        output.getKey(),
                        createCommand("(" + readScript() + ") | grep -E '" + STABLE_LINE + "'"),
                        Map.of(
                                "stdout",
                                Sha256.hashText(output.getValue()
                                        .lines()
                                        .filter(STABLE_LINE.asPredicate())
                                        .collect(Collectors.joining("\n")))),
                        Optional.empty()));
    }

    public static boolean checksHostFacts(SupplementaryPlanData.RecordedProbeResult check) {
        return check.probe().equals(PROBE);
    }

    /** Repeats those of {@link #streamChecks} that belong to a node, and describes the changes. Removes its secrets. */
    public static List<String> findChanges(List<SupplementaryPlanData.RecordedProbeResult> checks, Node node) {
        if (checks.isEmpty()) {
            return List.of();
        }
        // The digest was computed without masking, and a secret may happen to be a part of a fact.
        node.setSecrets(Secrets.NONE);
        node.setMaskedSecrets(Secrets.NONE);
        var results = node.executeReadOnlyActionsWithoutLock(checks.stream()
                .map(SupplementaryPlanData.RecordedProbeResult::command)
                .toList());
        var changes = new ArrayList<String>();
        for (int index = 0; index < checks.size(); index++) {
            findChange(checks.get(index), results.get(index)).ifPresent(changes::add);
        }
        return List.copyOf(changes);
    }

    private static Optional<String> findChange(SupplementaryPlanData.RecordedProbeResult check, ActionResult result) {
        if (!(result instanceof ActionResult.SuccessResult success)) {
            return Optional.of("cannot " + (checksHostFacts(check) ? "read the host facts" : check.probe()) + " again ("
                    + result.findFailure().orElseThrow().summary() + ")");
        }
        return Sha256.hashText(success.output().orElseThrow().stdout())
                        .equals(check.digests().get("stdout"))
                ? Optional.empty()
                : Optional.of(
                        checksHostFacts(check)
                                ? "a host fact, such as the name or an address, has changed"
                                : "the result of \"" + check.probe() + "\" has changed");
    }

    private static String readScript() {
        return ShellScript.of(HostFactGatherer.class, "host-facts.sh").readText();
    }

    private static RunCommandAction createCommand(String script) {
        return new RunCommandAction(
                        List.of("sh", "-c", script),
                        Optional.empty(),
                        Duration.ofSeconds(30),
                        new RunCommandAction.CommandSideEffect.NoSideEffect())
                .withOptions(CommandOptions.of(Map.of(), List.of(0)));
    }

    /** Returns {@code ansible_facts} and the variables {@code ansible_NAME} of each host. */
    public Map<String, Map<String, YamlValue>> toVariables() {
        var byHost = new HashMap<String, Map<String, YamlValue>>();
        outputs.forEach((host, output) -> {
            var facts = parse(output);
            var variables = new LinkedHashMap<String, YamlValue>();
            variables.put("ansible_facts", toYaml(facts));
            facts.forEach((name, value) -> variables.put("ansible_" + name, toYaml(value)));
            byHost.put(host, variables);
        });
        return byHost;
    }

    /** Returns the facts of each host by their names without a prefix. */
    public Map<String, Map<String, Object>> toValues() {
        var byHost = new HashMap<String, Map<String, Object>>();
        outputs.forEach((host, output) -> byHost.put(host, parse(output)));
        return byHost;
    }

    /** Converts a fact. Text from a host is always a plain string, so it is never evaluated as a template. */
    private static YamlValue toYaml(Object value) {
        var text = YamlDocument.createStringScalar(PROBE, value.toString());
        return switch (value) {
            case Map<?, ?> map ->
                new Mapping(
                        text.position(),
                        map.entrySet().stream()
                                .map(entry -> new MappingEntry(
                                        text.withText(entry.getKey().toString()), toYaml(entry.getValue())))
                                .toList());
            case List<?> list ->
                new Sequence(
                        text.position(),
                        list.stream().map(HostFactGatherer::toYaml).toList());
            case Long _, Boolean _ -> YamlDocument.createPlainScalar(PROBE, text.text());
            case Object _ -> text;
        };
    }

    private static Map<String, Object> parse(String output) {
        var raw = new HashMap<String, String>();
        output.lines()
                .map(line -> line.split("=", 2))
                .filter(parts -> parts.length == 2)
                .forEach(parts -> raw.put(parts[0], parts[1].strip().replaceAll("^[\"']|[\"']$", "")));
        var facts = new TreeMap<String, Object>();
        addDistribution(raw, facts);
        facts.put("lsb", parseLsb(raw));
        addNetwork(raw, facts);
        var uname = splitWords(raw.getOrDefault("uname", ""));
        if (uname.size() == 3) {
            facts.put("system", uname.get(0));
            facts.put("kernel", uname.get(1));
            facts.put("machine", uname.get(2));
            facts.put("architecture", uname.get(2).replaceFirst("^i[3-6]86$", "i386"));
        }
        Stream.of("service_mgr", "python_version", "user_id", "user_dir", "userspace_bits", "virtualization_type")
                .forEach(name -> Optional.ofNullable(raw.get(name))
                        .filter(value -> !value.isEmpty())
                        .ifPresent(value -> facts.put(name, value)));
        if (facts.containsKey("virtualization_type")) {
            facts.put("virtualization_role", "guest");
        }
        Stream.of(
                        "processor_cores",
                        "processor_count",
                        "processor_nproc",
                        "memfree_mb",
                        "swaptotal_mb",
                        "swapfree_mb",
                        "user_uid",
                        "user_gid")
                .forEach(name -> parseNumber(raw.getOrDefault(name, "")).ifPresent(count -> facts.put(name, count)));
        var python = Pattern.compile("(\\d{1,3})\\.(\\d{1,3})\\.\\d+").matcher(raw.getOrDefault("python_version", ""));
        if (python.matches()) {
            var details = new TreeMap<String, Object>();
            Optional.ofNullable(raw.get("python_executable")).ifPresent(path -> details.put("executable", path));
            details.put(
                    "version",
                    Map.of(
                            "major",
                            Long.valueOf(python.group(1)),
                            "minor",
                            Long.valueOf(python.group(2)),
                            LazyMap.UNAVAILABLE_KEYS,
                            List.of("*")));
            facts.put("python", details);
        }
        facts.put("fips", "1".equals(raw.get("fips")));
        var clock = CLOCK.matcher(raw.getOrDefault("clock", ""));
        if (clock.matches()) {
            facts.put("date_time", describeTime(clock));
        }
        Optional.ofNullable(raw.get("selinux")).ifPresent(status -> facts.put("selinux", Map.of("status", status)));
        Optional.ofNullable(raw.get("HOME"))
                .ifPresent(home -> facts.put("env", Map.of("HOME", home, "PATH", raw.getOrDefault("PATH", ""))));
        facts.put(
                "mounts",
                output.lines()
                        .filter(line -> line.startsWith("mount="))
                        .map(line -> splitWords(line.substring("mount=".length())))
                        .filter(words -> words.size() == 4)
                        .map(words -> Map.of(
                                "device",
                                words.get(0),
                                "mount",
                                words.get(1),
                                "fstype",
                                words.get(2),
                                "options",
                                words.get(3)))
                        .toList());
        parseNumber(raw.getOrDefault("vcpus", "")).ifPresent(count -> facts.put("processor_vcpus", count));
        parseNumber(raw.getOrDefault("memory", "")).ifPresent(kibibytes -> facts.put("memtotal_mb", kibibytes / 1024));
        InterfaceFacts.addTo(facts, output);
        return facts;
    }

    private static Map<String, String> describeTime(Matcher clock) {
        var instant = Instant.ofEpochSecond(
                Long.parseLong(clock.group("epoch")),
                Long.parseLong(Objects.requireNonNullElse(clock.group("nanos"), "0")));
        var local = instant.atOffset(ZoneOffset.of(clock.group("offset")));
        var fields = new TreeMap<String, String>();
        BiConsumer<String, String> add = (name, pattern) -> fields.put(
                name,
                DateTimeFormatter.ofPattern(pattern, Locale.US)
                        .format(pattern.endsWith("'Z'") ? instant.atOffset(ZoneOffset.UTC) : local));
        add.accept("year", "uuuu");
        add.accept("month", "MM");
        add.accept("day", "dd");
        add.accept("hour", "HH");
        add.accept("minute", "mm");
        add.accept("second", "ss");
        add.accept("date", "uuuu-MM-dd");
        add.accept("time", "HH:mm:ss");
        add.accept("iso8601", "uuuu-MM-dd'T'HH:mm:ss'Z'");
        add.accept("iso8601_micro", "uuuu-MM-dd'T'HH:mm:ss.SSSSSS'Z'");
        add.accept("iso8601_basic", "uuuuMMdd'T'HHmmssSSSSSS");
        add.accept("iso8601_basic_short", "uuuuMMdd'T'HHmmss");
        var weekday = local.getDayOfWeek();
        fields.put(
                "weekday",
                weekday.name().charAt(0) + weekday.name().substring(1).toLowerCase(Locale.ROOT));
        fields.put("weekday_number", String.valueOf(weekday.getValue() % 7));
        // The first week of a year begins on its first Monday.
        fields.put(
                "weeknumber", String.format(Locale.ROOT, "%02d", (local.getDayOfYear() + 7 - weekday.getValue()) / 7));
        fields.put("epoch", clock.group("epoch"));
        fields.put("epoch_int", clock.group("epoch"));
        fields.put("tz", clock.group("zone"));
        fields.put("tz_offset", clock.group("offset"));
        return fields;
    }

    private static void addDistribution(Map<String, String> raw, Map<String, Object> facts) {
        var id = raw.getOrDefault("ID", "");
        var distribution = DISTRIBUTIONS.get(id);
        if (distribution == null) {
            return;
        }
        var pointRelease = raw.getOrDefault("debian_version", "");
        var version = id.equals("debian") && pointRelease.matches("\\d+\\.\\d+")
                ? pointRelease
                : raw.getOrDefault("VERSION_ID", "NA");
        var major = version.replaceFirst("\\..*", "");
        facts.put("distribution", distribution.name());
        facts.put("os_family", distribution.family());
        facts.put("distribution_version", version);
        facts.put("distribution_major_version", major);
        Optional.ofNullable(raw.get("VERSION_CODENAME"))
                .or(() -> Pattern.compile("\\((.+)\\)")
                        .matcher(raw.getOrDefault("VERSION", ""))
                        .results()
                        .map(name -> name.group(1))
                        .findFirst())
                .ifPresent(name -> facts.put("distribution_release", name));
        var dnf = id.equals("fedora") && parseNumber(major).orElse(0L) >= 41 ? "dnf5" : "dnf";
        Optional.ofNullable(
                        Map.of("Debian", "apt", "RedHat", dnf, "Suse", "zypper").get(distribution.family()))
                .ifPresent(name -> facts.put("pkg_mgr", name));
    }

    private static Map<String, String> parseLsb(Map<String, String> raw) {
        var fields = new TreeMap<String, String>();
        for (var name : List.of("id", "description", "release", "codename")) {
            Optional.ofNullable(raw.get("lsb_" + name)).ifPresent(value -> fields.put(name, value));
        }
        Optional.ofNullable(fields.get("release"))
                .ifPresent(release -> fields.put("major_release", release.replaceFirst("\\..*", "")));
        return fields;
    }

    private static void addNetwork(Map<String, String> raw, Map<String, Object> facts) {
        var node = raw.getOrDefault("nodename", "");
        var names = splitWords(raw.getOrDefault("names", ""));
        var fqdn = names.stream()
                .filter(name -> name.contains("."))
                .findFirst()
                .orElse(names.isEmpty() ? node : names.getFirst());
        facts.put("nodename", node);
        facts.put("hostname", node.replaceFirst("\\..*", ""));
        facts.put("fqdn", fqdn);
        facts.put("domain", fqdn.replaceFirst("^[^.]*\\.?", ""));
        var addresses = raw.get("addresses");
        if (addresses != null) {
            facts.put(
                    "all_ipv4_addresses",
                    splitWords(addresses).stream()
                            .filter(address -> !address.startsWith("127."))
                            .toList());
            facts.put("default_ipv4", parseRoute(raw.getOrDefault("route4", "")));
            facts.put("default_ipv6", parseRoute(raw.getOrDefault("route6", "")));
        }
    }

    private static Map<String, String> parseRoute(String route) {
        var words = splitWords(route);
        var fields = new TreeMap<String, String>();
        Map.of("src", "address", "dev", "interface", "via", "gateway").forEach((word, field) -> {
            int value = words.indexOf(word) + 1;
            if (value > 0 && value < words.size()) {
                fields.put(field, words.get(value));
            }
        });
        return fields;
    }

    private static List<String> splitWords(String text) {
        return text.isEmpty() ? List.of() : List.of(text.split("\\s+", -1));
    }

    private static Optional<Long> parseNumber(String text) {
        return Optional.of(text).filter(digits -> digits.matches("\\d{1,18}")).map(Long::valueOf);
    }
}
