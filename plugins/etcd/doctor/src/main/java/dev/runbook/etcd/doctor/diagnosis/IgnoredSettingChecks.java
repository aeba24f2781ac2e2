package dev.runbook.etcd.doctor.diagnosis;

import static dev.runbook.etcd.cluster.facts.ControlPlaneComponent.ETCD;

import dev.runbook.engine.formats.text.SpellingSuggester;
import dev.runbook.etcd.cluster.configcheck.ComponentSetting;
import dev.runbook.etcd.cluster.facts.HostFacts;
import dev.runbook.etcd.core.config.startup.EtcdFlags;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/** Finds the settings that etcd accepts without using them. */
record IgnoredSettingChecks(ClusterView cluster, HostFacts host) {
    /** A shorter variable, such as ETCD_OPTS, is more likely meant for the unit than a misspelling. */
    private static final int MIN_MISSPELLED_LENGTH = 8;

    List<Cause> findCauses() {
        return Stream.concat(checkConfigFile().stream(), checkSpelling().stream())
                .map(Cause::asWarning)
                .toList();
    }

    private Optional<Cause> checkConfigFile() {
        var configuration = cluster.configurationOf(host);
        var evidence = configuration.settings().getOrDefault(ETCD, List.of()).stream()
                .filter(setting -> setting.kind() == ComponentSetting.Kind.IGNORED)
                .map(setting -> setting.getIgnoredName() + " is " + setting.formatValue() + " in " + setting.file()
                        + ", but has no effect.")
                .toList();
        return configuration
                .find(ETCD, "--config-file")
                .filter(_ -> !evidence.isEmpty())
                .map(file -> Cause.onHost(
                        CauseKind.IGNORED_SETTING,
                        host,
                        "etcd ignores its flags and variables, because --config-file makes it read only "
                                + file.value(),
                        evidence,
                        "Move the settings that you want into " + file.value()
                                + ", and remove the others. Then restart the members, one at a time."));
    }

    /** etcd rejects an unknown flag, but ignores an unknown variable or key. */
    private Optional<Cause> checkSpelling() {
        var flags = new TreeSet<>(
                host.member().map(member -> member.flags().keySet()).orElse(Set.of()));
        var evidence = new ArrayList<String>();
        for (var name : flags) {
            if (!EtcdFlags.isKnown(name) && name.length() >= MIN_MISSPELLED_LENGTH) {
                SpellingSuggester.findMostSimilarName(name, new TreeSet<>(EtcdFlags.names()))
                        .filter(intended ->
                                !flags.contains(intended) && Math.abs(intended.length() - name.length()) <= 1)
                        .ifPresent(intended -> evidence.add("etcd has no setting " + name + " ("
                                + EtcdFlags.toVariableName(name) + "), but has " + intended + "."));
            }
        }
        return evidence.isEmpty()
                ? Optional.empty()
                : Optional.of(Cause.onHost(
                        CauseKind.IGNORED_SETTING,
                        host,
                        "etcd ignores a misspelled setting",
                        evidence,
                        "Correct or remove the setting. Then restart the members, one at a time."));
    }
}
