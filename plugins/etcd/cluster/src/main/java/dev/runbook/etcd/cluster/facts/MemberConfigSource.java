package dev.runbook.etcd.cluster.facts;

import dev.runbook.api.model.StoredName;
import dev.runbook.engine.runtime.facts.FileFacts;
import java.util.List;
import java.util.Optional;

/** The source of a member's configuration. */
public sealed interface MemberConfigSource {
    @StoredName("source.static-pod")
    record StaticPodSource(FileFacts manifest) implements MemberConfigSource {}

    /** A member that is configured by a systemd unit, its environment files and any {@code --config-file}. */
    @StoredName("source.systemd-unit")
    record SystemdUnitSource(String unit, List<FileFacts> environmentFiles, Optional<FileFacts> configFile)
            implements MemberConfigSource {
        public SystemdUnitSource {
            environmentFiles = List.copyOf(environmentFiles);
        }
    }
}
