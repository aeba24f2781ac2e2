package dev.runbook.etcd.operations.certificates;

import dev.runbook.api.facts.Facts;
import dev.runbook.api.model.Problem;
import dev.runbook.api.step.StepType;
import dev.runbook.engine.runtime.facts.FactProvider.FactSources;
import dev.runbook.engine.runtime.facts.FactProvider.HostFactRequest;
import dev.runbook.engine.runtime.facts.FactProvider.UnfulfilledRequestException;
import dev.runbook.etcd.cluster.Capability;
import dev.runbook.etcd.cluster.facts.ClusterFacts;
import dev.runbook.etcd.cluster.kubeadm.KubeadmConfigRule;
import java.io.IOException;
import java.util.List;

/** Renews the control plane's certificates. */
public final class CertificatesCapability implements Capability {
    @Override
    public List<StepType<?>> steps() {
        return List.of(new RenewCertificatesStep());
    }

    @Override
    public Facts gatherRequested(Facts gathered, List<HostFactRequest> requests, FactSources sources)
            throws UnfulfilledRequestException {
        for (var each : requests) {
            if (each.request() instanceof CertificateRenewalRequest first) {
                return addRenewedCertificates(gathered, first, sources);
            }
        }
        return gathered;
    }

    private static Facts addRenewedCertificates(Facts gathered, CertificateRenewalRequest request, FactSources sources)
            throws UnfulfilledRequestException {
        try {
            var facts = new CertificateRenewer(request, sources.now())
                    .renewAndAddToFacts(ClusterFacts.from(gathered), sources.fleet(), sources.simulated());
            return gathered.with(facts).with(new KubeadmConfigRule.AddedSans(request.sans()));
        } catch (IOException e) {
            throw new UnfulfilledRequestException(
                    Problem.onCommandLine("no-ca-key", "cannot sign certificates: " + e.getMessage(), ""), e);
        }
    }
}
