package dev.runbook.etcd.cluster.facts;

import dev.runbook.api.model.SuggestedCommand;
import dev.runbook.etcd.cluster.model.StartupRequirement;
import java.util.Optional;

/** A prerequisite for restarting a component on a host, with the reason if the prerequisite is not met. */
public record StartupPrerequisite(StartupRequirement requirement, Optional<String> unmetReason) {
    /** Returns an instruction that starts in lowercase and has no final period. */
    public String suggestRepair() {
        return switch (requirement) {
            case StartupRequirement.RequiredPath _ -> "restore the required file or directory";
            case StartupRequirement.RequiredImage image ->
                "run `crictl pull " + image.name() + "` on this host (package cri-tools)";
            case StartupRequirement.RequiredUnit unit -> "unmask or correct " + unit.unit() + ", or restore its binary";
            case StartupRequirement.RequiredUnitReload _ -> "review the changed files, run `systemctl daemon-reload`";
            case StartupRequirement.RequiredSetting setting -> "correct " + setting.file();
            case StartupRequirement.RequiredKubeletSettings _ -> "correct the setting that the kubelet names";
            case StartupRequirement.RequiredTlsFile file ->
                file.renewal().isPresent()
                        ? "issue a correct certificate, for example with "
                                + SuggestedCommand.apply("renew-certificates").inBackticks()
                        : "make " + file.path() + " agree with the other end of the connection";
            case StartupRequirement.RequiredKmsPlugin _ -> "start or repair the KMS plugin";
            case StartupRequirement.RequiredConnection _ ->
                "read the log of the member at that address, correct the certificate or the firewall";
        };
    }
}
