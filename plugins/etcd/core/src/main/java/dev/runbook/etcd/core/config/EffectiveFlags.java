package dev.runbook.etcd.core.config;

import dev.runbook.etcd.core.config.startup.EtcdFlags;
import dev.runbook.etcd.core.config.startup.EtcdVersion;
import dev.runbook.etcd.core.config.startup.MutuallyExclusiveFlags;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/**
 * Merges etcd's flags with the equivalent environment variables, such as {@code ETCD_DATA_DIR} for {@code --data-dir}.
 */
final class EffectiveFlags {
    private static final String PREFIX = "ETCD_";

    private EffectiveFlags() {}

    /** Returns etcd's effective settings, with booleans normalized to {@code true} or {@code false}. */
    static Map<String, String> mergeFlagsWithEnvironment(Map<String, String> flags, Map<String, String> environment) {
        Map<String, String> effective = new LinkedHashMap<>(flags);
        environment.forEach((variable, value) -> {
            // etcd treats an empty variable as unset (etcd: pkg/flags/flag.go).
            if (variable.startsWith(PREFIX) && !value.isEmpty()) {
                String flag = variable.substring(PREFIX.length())
                        .toLowerCase(Locale.ROOT)
                        .replace('_', '-');
                effective.putIfAbsent(flag, value);
            }
        });
        effective.replaceAll((flag, value) ->
                EtcdFlags.isBoolean(flag) ? EtcdFlags.normalizeBoolean(value).orElse(value) : value);
        return Collections.unmodifiableMap(effective);
    }

    /** Rejects a command line or environment that would prevent etcd from starting. The etcd version is optional. */
    static void validateFlagsAndEnvironment(
            EtcdArguments line, Map<String, String> environment, Optional<EtcdVersion> version)
            throws MemberConfigException {
        if (!line.positionalArguments().isEmpty()) {
            throw new MemberConfigException("etcd would fail to start: the command-line argument '"
                    + line.positionalArguments().getFirst() + "' is not a flag");
        }
        for (EtcdArguments.FlagOccurrence use : line.flags()) {
            if (version.isPresent()) {
                throwIfRejected(EtcdFlags.findUnsupportedReason(use.name(), version.get()));
            }
            if (use.style() == EtcdArguments.FlagValueSyntax.BARE && EtcdFlags.takesValue(use.name())) {
                throw new MemberConfigException("etcd would fail to start: --" + use.name() + " requires a value");
            }
            validateBooleanFlag("--" + use.name(), use.name(), use.value());
        }
        Map<String, String> flags = line.values();
        if (flags.containsKey("config-file")
                || !environment.getOrDefault("ETCD_CONFIG_FILE", "").isEmpty()) {
            // With a configuration file, etcd ignores environment variables.
            return;
        }
        boolean mayRepeat = version.isPresent() && version.get().allowsBothFlagAndEnvironmentVariable();
        for (String flag : flags.keySet()) {
            // etcd refuses to start if both a flag and its environment variable are set, even if the variable is empty.
            if (environment.containsKey(EtcdFlags.toVariableName(flag)) && !mayRepeat) {
                throw new MemberConfigException(
                        "both --" + flag + " and the environment variable " + EtcdFlags.toVariableName(flag)
                                + " are set, so etcd would fail to start (\"conflicting environment variable is"
                                + " shadowed\"); remove one of them");
            }
        }
        for (Map.Entry<String, String> setting :
                mergeFlagsWithEnvironment(Map.of(), environment).entrySet()) {
            validateBooleanFlag(EtcdFlags.toVariableName(setting.getKey()), setting.getKey(), setting.getValue());
        }
    }

    /** Rejects mutually exclusive etcd settings and unknown feature gates, regardless of where they are set. */
    static void checkConflicts(Map<String, String> effective, Optional<EtcdVersion> version)
            throws MemberConfigException {
        throwIfRejected(MutuallyExclusiveFlags.findConflict(effective, version));
        throwIfRejected(version.flatMap(known -> EtcdFlags.findRejectedFeatureGate(effective, known)));
    }

    private static void validateBooleanFlag(String written, String flag, String value) throws MemberConfigException {
        if (EtcdFlags.isBoolean(flag) && EtcdFlags.normalizeBoolean(value).isEmpty()) {
            throw new MemberConfigException(
                    "etcd would fail to start: " + written + " must be true or false, but is '" + value + "'");
        }
    }

    private static void throwIfRejected(Optional<String> reason) throws MemberConfigException {
        if (reason.isPresent()) {
            throw new MemberConfigException(reason.get());
        }
    }
}
