package dev.runbook.etcd.cluster.simulation;

import dev.runbook.api.facts.SystemdUnitFacts;
import dev.runbook.etcd.core.config.DownwardApiFields;
import dev.runbook.etcd.core.config.EnvironmentFile;
import dev.runbook.etcd.core.config.EtcdConfigFile;
import dev.runbook.etcd.core.config.MemberConfig;
import dev.runbook.etcd.core.config.MemberConfigException;
import dev.runbook.etcd.core.config.StaticPodManifest;
import dev.runbook.etcd.core.config.SystemdUnit;
import dev.runbook.etcd.core.config.startup.EtcdFlags;
import dev.runbook.etcd.core.config.startup.EtcdVersion;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/** The outcome of starting etcd with a given configuration. */
public sealed interface MemberStartOutcome {
    /**
     * The member starts with the given data and WAL directories.
     *
     * @param checksCorruption whether the member checks for corruption before serving its peers
     * @param flags all configured flags, without leading dashes
     * @param release the version of the etcd binary, if known
     */
    record StartupSuccess(
            String data,
            Optional<String> wal,
            boolean checksCorruption,
            Map<String, String> flags,
            Optional<EtcdVersion> release)
            implements MemberStartOutcome {}

    /** The etcd process exits immediately after it is started. */
    record StartupFailure(String reason) implements MemberStartOutcome {}

    /** Returns the outcome of starting etcd from a static pod manifest's content on the named node. */
    static MemberStartOutcome fromStaticPodManifest(String manifest, String node) {
        try {
            var fields = new DownwardApiFields(Optional.of(node), Optional.of("127.0.0.1"));
            var pod = StaticPodManifest.parse(manifest, fields);
            return fromConfig(MemberConfig.fromManifest(pod), EtcdVersion.fromImage(pod.image()));
        } catch (MemberConfigException e) {
            return new StartupFailure(String.valueOf(e.getMessage()));
        }
    }

    /**
     * Returns the outcome of starting etcd as a systemd unit.
     *
     * @param properties the unit's properties as printed by {@code systemctl show}
     * @param read returns the content of a file
     * @param release returns the etcd version of the binary at a path
     */
    static MemberStartOutcome fromSystemdUnit(
            Map<String, String> properties,
            Function<String, Optional<String>> read,
            Function<String, Optional<EtcdVersion>> release) {
        try {
            var unit = SystemdUnit.parseSystemctlShowOutput(formatProperties(properties));
            var files = new HashMap<String, EnvironmentFile>();
            for (var file : unit.environmentFiles()) {
                var text = read.apply(file.path());
                if (text.isPresent()) {
                    files.put(file.path(), EnvironmentFile.parse(text.get()));
                }
            }
            Optional<EtcdConfigFile> config = Optional.empty();
            var text = MemberConfig.findConfigFilePath(unit, files).flatMap(read);
            if (text.isPresent()) {
                config = Optional.of(EtcdConfigFile.parse(text.get()));
            }
            var found = unit.findBinaryPath(unit.environment(files)).flatMap(release);
            return fromConfig(MemberConfig.fromSystemd("etcd.service", unit, files, config, found), found);
        } catch (MemberConfigException e) {
            return new StartupFailure(String.valueOf(e.getMessage()));
        }
    }

    private static StartupSuccess fromConfig(MemberConfig config, Optional<EtcdVersion> release) {
        return new StartupSuccess(
                config.dataDir(),
                config.walDir(),
                EtcdFlags.enablesInitialCorruptCheck(config.flags()),
                config.flags(),
                release);
    }

    /** Formats properties the way {@code systemctl show} prints them. */
    static String formatProperties(Map<String, String> properties) {
        return new SystemdUnitFacts("", properties, false).formatProperties();
    }
}
