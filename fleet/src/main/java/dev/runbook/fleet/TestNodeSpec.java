package dev.runbook.fleet;

import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.testcontainers.images.builder.Transferable;

/**
 * The specification from which a test host is created.
 *
 * @param files the files to write before the first boot, by absolute path
 * @param firstBoot the shell commands to run on the first boot, before systemd starts
 * @param hosts additional /etc/hosts entries, in the form NAME:ADDRESS
 */
record TestNodeSpec(
        String name,
        String address,
        SshKey hostKey,
        Map<String, NodeFile> files,
        String firstBoot,
        List<String> hosts) {

    /** The content and mode of a root-owned file that is written to a test host before its first boot. */
    record NodeFile(Transferable content) {
        NodeFile(String text, int mode) {
            this(Transferable.of(text.getBytes(StandardCharsets.UTF_8), mode));
        }
    }

    TestNodeSpec withAdditionalSetup(Map<String, NodeFile> moreFiles, String moreFirstBoot) {
        Map<String, NodeFile> all = new LinkedHashMap<>(files);
        all.putAll(moreFiles);
        return new TestNodeSpec(name, address, hostKey, Map.copyOf(all), firstBoot + moreFirstBoot, hosts);
    }

    /** Each daemon-reload would start these generators, which have no effect in a container. */
    TestNodeSpec withoutUnusedGenerators() {
        return withAdditionalSetup(Map.of(), """
                mkdir -p /etc/systemd/system-generators
                for name in cryptsetup debug getty gpt-auto hibernate-resume integritysetup rc-local run \\
                    system-update tpm2 veritysetup; do
                    ln -s /dev/null "/etc/systemd/system-generators/systemd-$name-generator"
                done
                """);
    }

    TestNodeSpec withEtcHostsEntries(List<String> entries) {
        return new TestNodeSpec(name, address, hostKey, files, firstBoot, entries);
    }

    String formatKnownHostsEntry() {
        return "%s %s%n".formatted(address, hostKey.publicKey());
    }
}
