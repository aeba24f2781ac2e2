package dev.runbook.etcd.operations.restore;

import dev.runbook.Repository;
import dev.runbook.api.step.FactRequest;
import dev.runbook.engine.runtime.facts.FactProvider;
import dev.runbook.engine.runtime.facts.PathFactCollector;
import dev.runbook.engine.runtime.plan.Planner;
import dev.runbook.engine.transport.LocalFileReader;
import dev.runbook.engine.transport.Node;
import dev.runbook.engine.transport.NodeSet;
import dev.runbook.etcd.cluster.facts.ClusterFacts;
import dev.runbook.etcd.cluster.facts.SampleFacts;
import dev.runbook.etcd.cluster.testing.MemoryFleet;
import dev.runbook.etcd.cluster.testing.SamplePlans;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;

/** Plans variants of the textbook restore, with the facts that simulated hosts report about the new data directory. */
record TextbookPlans(Path directory, ClusterFacts facts, MemoryFleet fleet) {
    static final String DATA_DIR = "/var/lib/etcd-restored";

    TextbookPlans(Path directory, ClusterFacts facts) {
        this(directory, facts, new MemoryFleet(facts));
    }

    static String readExample() throws IOException {
        return Files.readString(Repository.ROOT.resolve("runbooks/examples/textbook-restore.yml"));
    }

    Planner.PlanningResult plan(String runbook) throws IOException {
        return plan(runbook, DATA_DIR);
    }

    Planner.PlanningResult plan(String runbook, String dataDir) throws IOException {
        var plans = new SamplePlans(directory, facts);
        var snapshot = Path.of(plans.snapshotInput().substring("snapshot=".length()));
        var nodes = new NodeSet(new LinkedHashMap<String, Node>(fleet.nodes));
        var paths = new HashMap<String, List<FactRequest.PathRequest>>();
        var requests = new ArrayList<FactProvider.HostFactRequest>();
        for (var host : facts.hostsInGroup("etcd")) {
            paths.put(host, List.of(new FactRequest.PathRequest(dataDir + "/member", false)));
            requests.add(new FactProvider.HostFactRequest(host, new RestoreTargets.Request(dataDir, snapshot)));
        }
        try {
            plans.withFacts(RestoreTargets.gather(
                    PathFactCollector.addPathFacts(facts.toFacts(), nodes, paths),
                    requests,
                    new FactProvider.FactSources(nodes, true, new LocalFileReader(), SampleFacts.NOW)));
        } catch (FactProvider.UnfulfilledRequestException e) {
            throw new AssertionError(e);
        }
        return plans.plan(
                Files.writeString(directory.resolve("textbook.yml"), runbook),
                plans.snapshotInput(),
                "data_dir=" + dataDir);
    }
}
