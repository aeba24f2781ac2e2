package dev.runbook.etcd.cluster.prerequisites;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;

/** Identifies the flags of etcd, the API server and related components that refer to files read at startup. */
public final class FilePathFlags {
    private static final Pattern INPUT_FILE_FLAG =
            Pattern.compile("(.*-)?(file|cafile|certfile|keyfile|cert|key|certificate|kubeconfig|config)");

    /** The command-line flags that refer to output files or optional files, which need not exist at startup. */
    private static final Set<String> EXCLUDED_FLAGS =
            Set.of("bootstrap-kubeconfig", "log-file", "lock-file", "pid-file", "audit-log-file");

    public static final Map<String, String> KEY_FLAG_BY_CERTIFICATE_FLAG = Map.of(
            "cert-file", "key-file",
            "peer-cert-file", "peer-key-file",
            "client-cert-file", "client-key-file",
            "peer-client-cert-file", "peer-client-key-file",
            "tls-cert-file", "tls-private-key-file",
            "etcd-certfile", "etcd-keyfile",
            "kubelet-client-certificate", "kubelet-client-key",
            "proxy-client-cert-file", "proxy-client-key-file",
            "cluster-signing-cert-file", "cluster-signing-key-file");

    private FilePathFlags() {}

    public record CommandLineFlag(String name, String value) {}

    /** Parses the flags of a command line, removing leading dashes and keeping every repetition of a flag. */
    public static List<CommandLineFlag> parseCommandLineFlags(List<String> arguments) {
        var flags = new ArrayList<CommandLineFlag>();
        for (int index = 0; index < arguments.size(); index++) {
            var argument = arguments.get(index);
            if (!argument.startsWith("-")) {
                continue;
            }
            var name = argument.replaceFirst("^--?", "");
            int equals = name.indexOf('=');
            if (equals >= 0) {
                flags.add(new CommandLineFlag(name.substring(0, equals), name.substring(equals + 1)));
            } else if (index + 1 < arguments.size() && !arguments.get(index + 1).startsWith("-")) {
                flags.add(new CommandLineFlag(name, arguments.get(index + 1)));
            }
        }
        return flags;
    }

    public static boolean isInputFile(CommandLineFlag flag) {
        return flag.value().startsWith("/")
                && INPUT_FILE_FLAG.matcher(flag.name()).matches()
                && !EXCLUDED_FLAGS.contains(flag.name());
    }

    static Map<String, String> findKeyPairs(List<CommandLineFlag> flags) {
        var pairs = new LinkedHashMap<String, String>();
        KEY_FLAG_BY_CERTIFICATE_FLAG.forEach((certificate, key) -> flags.stream()
                .filter(flag -> flag.name().equals(certificate))
                .forEach(flag -> flags.stream()
                        .filter(other -> other.name().equals(key))
                        .reduce((first, last) -> last)
                        .ifPresent(other -> pairs.put(flag.value(), other.value()))));
        return pairs;
    }
}
