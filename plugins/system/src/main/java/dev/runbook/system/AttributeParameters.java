package dev.runbook.system;

import dev.runbook.api.model.RequestedFileAttributes;
import dev.runbook.api.model.SelinuxLabel;
import java.util.Optional;

/** The parameters with which a step sets the mode, the owner and the SELinux label of a path. */
interface AttributeParameters {
    Optional<String> mode();

    Optional<String> owner();

    Optional<String> group();

    Optional<String> seuser();

    Optional<String> serole();

    Optional<String> setype();

    Optional<String> selevel();

    default RequestedFileAttributes attributes() {
        return RequestedFileAttributes.parse(mode(), owner(), group())
                .withLabel(new SelinuxLabel(seuser(), serole(), setype(), selevel()));
    }
}
