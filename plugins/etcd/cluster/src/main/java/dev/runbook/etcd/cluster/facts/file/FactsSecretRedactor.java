package dev.runbook.etcd.cluster.facts.file;

import dev.runbook.api.facts.InspectedPath;
import dev.runbook.api.facts.SystemdUnitFacts;
import dev.runbook.api.model.Problem;
import dev.runbook.api.model.SecretMasker;
import dev.runbook.engine.runtime.facts.FileFacts;
import dev.runbook.etcd.cluster.facts.ApiServerFacts;
import dev.runbook.etcd.cluster.facts.ClusterFacts;
import dev.runbook.etcd.cluster.facts.EncryptionConfigFile;
import dev.runbook.etcd.cluster.facts.HostFacts;
import dev.runbook.etcd.cluster.facts.ManifestDirectory;
import dev.runbook.etcd.cluster.facts.MemberConfigSource;
import dev.runbook.etcd.cluster.facts.MemberFacts;
import dev.runbook.etcd.cluster.facts.MemberStatusResult;
import dev.runbook.etcd.cluster.facts.OnDemandFacts;
import dev.runbook.etcd.core.config.EnvironmentFile;
import dev.runbook.etcd.core.config.MemberConfigException;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Masks all secrets in facts. Masking is idempotent. */
final class FactsSecretRedactor {
    private static final String OMITTED_PLACEHOLDER = "# omitted: the file cannot be parsed, so it cannot be masked\n";

    private static final Pattern VARIABLE_REFERENCE = Pattern.compile("\\$\\{?([A-Za-z_][A-Za-z0-9_]*)");

    private static final Pattern ASSIGNMENT = Pattern.compile(
            "\"(?<quoted>[A-Za-z_]\\w*)=(?:\\\\.|[^\"\\\\])*\"|'(?<single>[A-Za-z_]\\w*)=[^']*'|(?<name>[A-Za-z_]\\w*)=\\S*");

    private static final Pattern COMMENT = Pattern.compile("(?m)^(?<sign>[ \\t]*[#;])(?<text>.*)$");

    private FactsSecretRedactor() {}

    static ClusterFacts maskSecrets(ClusterFacts facts) {
        var hosts = new LinkedHashMap<String, HostFacts>();
        facts.hosts().forEach((name, host) -> hosts.put(name, maskSecrets(host)));
        // Keep the inspected paths, because `apply` compares them with the hosts to detect that a saved plan is stale.
        var paths = facts.forSteps().paths().stream()
                .map(InspectedPath::withContentReplacedByHash)
                .toList();
        return new ClusterFacts(hosts, facts.groups()).withOnDemandFacts(OnDemandFacts.NONE.withPaths(paths));
    }

    private static HostFacts maskSecrets(HostFacts host) {
        var units = new TreeMap<String, SystemdUnitFacts>();
        host.units().forEach((name, unit) -> units.put(name, maskSecrets(unit)));
        return new HostFacts(
                host.host(),
                host.identity(),
                host.clockSkew(),
                host.tools(),
                host.manifests().map(FactsSecretRedactor::maskSecrets),
                units,
                host.containers(),
                host.member().map(member -> maskSecrets(member, host)),
                host.certificates(),
                host.problems().stream().map(FactsSecretRedactor::maskSecrets).toList(),
                host.start(),
                host.surviving(),
                host.encryption().map(found -> new EncryptionConfigFile(found.path(), Optional.empty())),
                host.paths(),
                host.apiServer()
                        .map(found ->
                                new ApiServerFacts(found.starter(), maskFlags(found.flags()), found.hostAddresses())),
                host.lineage(),
                host.runtime());
    }

    private static ManifestDirectory maskSecrets(ManifestDirectory directory) {
        return directory.withManifests(directory.manifests().stream()
                .map(FactsSecretRedactor::maskYamlFile)
                .toList());
    }

    private static MemberFacts maskSecrets(MemberFacts member, HostFacts host) {
        return new MemberFacts(
                member.name(),
                member.peerUrls().stream().map(FactsSecretRedactor::maskText).toList(),
                member.clientUrls().stream().map(FactsSecretRedactor::maskText).toList(),
                member.access(),
                maskSecrets(member.source(), host),
                maskFlags(member.flags()),
                member.image(),
                member.data(),
                member.walDir(),
                maskSecrets(member.live()));
    }

    private static MemberConfigSource maskSecrets(MemberConfigSource source, HostFacts host) {
        return switch (source) {
            case MemberConfigSource.StaticPodSource(var manifest) ->
                new MemberConfigSource.StaticPodSource(maskYamlFile(manifest));
            case MemberConfigSource.SystemdUnitSource unit -> {
                var referencedVariables = Optional.ofNullable(host.units().get(unit.unit()))
                        .map(FactsSecretRedactor::findReferencedVariables)
                        .orElse(Set.of());
                yield new MemberConfigSource.SystemdUnitSource(
                        unit.unit(),
                        unit.environmentFiles().stream()
                                .map(file ->
                                        replaceFileContent(file, maskEnvironmentFile(file.text(), referencedVariables)))
                                .toList(),
                        unit.configFile().map(FactsSecretRedactor::maskYamlFile));
            }
        };
    }

    private static MemberStatusResult maskSecrets(MemberStatusResult live) {
        return switch (live) {
            case MemberStatusResult.ReachableMemberStatus status -> status;
            case MemberStatusResult.UnreachableMemberStatus(var reason, var cause) ->
                new MemberStatusResult.UnreachableMemberStatus(maskText(reason), cause);
        };
    }

    private static FileFacts maskYamlFile(FileFacts file) {
        return replaceFileContent(file, YamlSecretRedactor.maskSecrets(file.text()));
    }

    private static FileFacts replaceFileContent(FileFacts file, String text) {
        return new FileFacts(file.path(), text, file.attributes());
    }

    private static Problem maskSecrets(Problem problem) {
        return problem.withSummary(maskText(problem.summary())).withHint(maskText(problem.next()));
    }

    /**
     * Masks secrets in the properties of a systemd unit. An environment variable stays visible only if it configures
     * etcd or is used in the unit's command. All other variables are treated as secrets.
     */
    private static SystemdUnitFacts maskSecrets(SystemdUnitFacts unit) {
        var referenced = findReferencedVariables(unit);
        var properties = new TreeMap<String, String>();
        unit.properties()
                .forEach((name, value) -> properties.put(
                        name, name.equals("Environment") ? maskAssignments(value, referenced) : maskText(value)));
        return new SystemdUnitFacts(unit.unit(), properties, unit.dropInFolderExists());
    }

    private static Set<String> findReferencedVariables(SystemdUnitFacts unit) {
        var referenced = new HashSet<String>();
        var command = VARIABLE_REFERENCE.matcher(unit.properties().getOrDefault("ExecStart", ""));
        while (command.find()) {
            referenced.add(command.group(1));
        }
        return referenced;
    }

    private static String maskAssignments(String assignments, Set<String> referenced) {
        return ASSIGNMENT
                .matcher(assignments)
                .replaceAll(found -> Matcher.quoteReplacement(maskAssignment(found.group(), referenced)));
    }

    private static String maskAssignment(String assignment, Set<String> referenced) {
        var quote = assignment.startsWith("\"") || assignment.startsWith("'") ? assignment.substring(0, 1) : "";
        var bare = assignment.substring(quote.length(), assignment.length() - quote.length());
        var name = bare.substring(0, bare.indexOf('='));
        return quote + name + "=" + maskValue(name, bare.substring(bare.indexOf('=') + 1), referenced) + quote;
    }

    private static String maskValue(String name, String value, Set<String> referenced) {
        boolean recorded =
                (name.startsWith("ETCD_") || referenced.contains(name)) && !SecretMasker.isSecret(name, value);
        return recorded || value.isEmpty() ? maskText(value) : SecretMasker.PLAIN_MASK;
    }

    /** Masks an environment file. A file that cannot be parsed is omitted entirely. */
    static String maskEnvironmentFile(String text, Set<String> referenced) {
        try {
            var masked = new StringBuilder();
            int from = 0;
            for (var assignment : EnvironmentFile.parse(text).assignments()) {
                masked.append(maskComments(text.substring(from, assignment.start())));
                var value = maskValue(assignment.name(), assignment.value(), referenced);
                masked.append(
                        value.equals(assignment.value())
                                ? text.substring(assignment.start(), assignment.end())
                                : "\"" + value.replaceAll("[\"\\\\`$]", "\\\\$0") + "\"");
                from = assignment.end();
            }
            return masked.append(maskComments(text.substring(from))).toString();
        } catch (MemberConfigException unparsable) {
            return OMITTED_PLACEHOLDER;
        }
    }

    static String maskText(String text) {
        return SecretMasker.replaceSecrets(text, _ -> SecretMasker.PLAIN_MASK);
    }

    /** Masks a comment's text. A comment that mentions a secret is masked entirely, as the secret could be anywhere. */
    static String maskComment(String text) {
        return SecretMasker.mentionsSecret(text) ? " " + SecretMasker.PLAIN_MASK : maskText(text);
    }

    private static Map<String, String> maskFlags(Map<String, String> flags) {
        var masked = new TreeMap<String, String>();
        flags.forEach((name, value) ->
                masked.put(name, SecretMasker.isSecret(name, value) ? SecretMasker.PLAIN_MASK : maskText(value)));
        return masked;
    }

    private static String maskComments(String between) {
        return COMMENT.matcher(between)
                .replaceAll(found -> Matcher.quoteReplacement(found.group("sign") + maskComment(found.group("text"))));
    }
}
