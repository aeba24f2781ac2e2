package dev.runbook.system;

import dev.runbook.api.action.PathAction;
import dev.runbook.api.action.TransferAction;
import dev.runbook.api.model.PathResolution;
import dev.runbook.api.model.PathState;
import dev.runbook.api.model.PredictedHostState;
import dev.runbook.api.model.RequestedFileAttributes;
import dev.runbook.api.step.FactRequest;
import dev.runbook.api.step.StepContext;
import dev.runbook.api.step.StepPlan;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Plans a {@code copy} step whose source is a file on another host. */
record HostToHostCopy(String sourceHost, String source, String dest, String fileName) {
    List<FactRequest> listFactRequests() {
        var requests =
                new ArrayList<>(FileWritePlanner.listFactRequests(dest, Optional.of(fileName), /* hasSecrets= */ true));
        requests.add(new FactRequest.QueryRequest(createQuery(dest)));
        requests.add(new FactRequest.OtherHostRequest(sourceHost, new FactRequest.PathRequest(source, false)));
        requests.add(new FactRequest.OtherHostRequest(sourceHost, new FactRequest.QueryRequest(createQuery(source))));
        return requests;
    }

    StepPlan plan(FileWritePlanner planner) {
        var context = planner.context();
        if (!context.facts().hosts().containsKey(sourceHost)) {
            return context.createPlanningFailure(
                    "no-source-host",
                    "cannot copy " + source + " from " + sourceHost + ", because that host is "
                            + (context.facts().unreachable().contains(sourceHost) ? "down" : "not part of the run"),
                    "set `src_host` to the name of one host of the inventory. If the step depends on facts or on"
                            + " earlier steps, another step must run on that host");
        }
        var problem = PathResolution.findReasonWhyNotFile(context.getPredictedStateOf(sourceHost), source);
        if (problem.isPresent()) {
            return context.createPlanningFailure(
                    "no-such-path",
                    "cannot copy " + source + " from " + sourceHost + ", because " + problem.get(),
                    "set `src` to the path of a file on " + sourceHost);
        }
        if (hasSameContent(context) && hasAttributes(context.predictedHostState(), planner.attributes())) {
            return StepPlan.PlannedActions.noOp(dest + " already has the requested content, owner and mode");
        }
        var timeout = context.timeoutOrDefault(PathAction.SLOW_DEADLINE);
        return planner.planTransfer(
                staged -> new TransferAction.RelayFile(sourceHost, source, staged, timeout),
                fileName,
                Optional.empty(),
                /* isSecret= */ true);
    }

    private boolean hasSameContent(StepContext context) {
        var digests = createQuery(source).findDigests(context, sourceHost);
        return PathSteps.hasInitialFiles(context.predictedHostState())
                && PathSteps.hasInitialFiles(context.getPredictedStateOf(sourceHost))
                && digests.isPresent()
                && digests.equals(createQuery(dest).findDigests(context, context.host()));
    }

    private boolean hasAttributes(PredictedHostState host, RequestedFileAttributes requested) {
        boolean isDirectory = PathResolution.resolve(host, dest, true)
                instanceof PathResolution.Resolved(var _, PathState.Directory _);
        return !requested.hasUnknownId()
                && PathResolution.resolve(host, isDirectory ? dest + "/" + fileName : dest, false)
                        instanceof PathResolution.Resolved file
                && file.state()
                        .findAttributes()
                        .filter(found -> requested.applyTo(found).isEquivalentTo(found))
                        .isPresent();
    }

    private FileDigestQuery createQuery(String path) {
        return new FileDigestQuery(path, fileName, "sha256");
    }
}
