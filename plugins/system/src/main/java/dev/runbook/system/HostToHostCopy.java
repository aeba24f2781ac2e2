package dev.runbook.system;

import dev.runbook.api.action.PathAction;
import dev.runbook.api.action.TransferAction;
import dev.runbook.api.model.PathResolution;
import dev.runbook.api.step.FactRequest;
import dev.runbook.api.step.FilePlanner;
import dev.runbook.api.step.StepContext;
import dev.runbook.api.step.StepPlan;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Plans a {@code copy} step whose source is a file on another host. */
record HostToHostCopy(String sourceHost, String source, Destination destination, String fileName) {
    List<FactRequest> listFactRequests() {
        var requests = new ArrayList<>(destination.listFactRequests(fileName, /* isSecret= */ true));
        requests.add(new FactRequest.QueryRequest(createQuery(destination.dest())));
        requests.add(new FactRequest.OtherHostRequest(sourceHost, new FactRequest.PathRequest(source, false)));
        requests.add(new FactRequest.OtherHostRequest(sourceHost, new FactRequest.QueryRequest(createQuery(source))));
        return requests;
    }

    StepPlan plan(StepContext context) {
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
        if (hasSameContent(context) && hasAttributes(context)) {
            return StepPlan.PlannedActions.noOp(
                    destination.dest() + " already has the requested content, owner and mode");
        }
        var timeout = context.timeoutOrDefault(PathAction.SLOW_DEADLINE);
        return destination.planTransfer(
                context,
                staged -> new TransferAction.RelayFile(sourceHost, source, staged, timeout),
                fileName,
                Optional.empty(),
                /* isSecret= */ true);
    }

    private boolean hasSameContent(StepContext context) {
        var digests = createQuery(source).findDigests(context, sourceHost);
        return context.predictedHostState().hasInitialFiles()
                && context.getPredictedStateOf(sourceHost).hasInitialFiles()
                && digests.isPresent()
                && digests.equals(createQuery(destination.dest()).findDigests(context, context.host()));
    }

    private boolean hasAttributes(StepContext context) {
        var host = context.predictedHostState();
        var file = destination.dest() + (PathResolution.isDirectory(host, destination.dest()) ? "/" + fileName : "");
        var change = new PathAction(file, new PathAction.Attributes(PathAction.ExpectedPath.FILE))
                .withAttributes(destination.attributes());
        // A write replaces a symbolic link, so a link is never up to date.
        return PathResolution.resolve(host, file, false).equals(PathResolution.resolve(host, file, true))
                && FilePlanner.plan(List.of(change), context) instanceof StepPlan.PlannedActions planned
                && planned.actions().isEmpty();
    }

    private FileDigestQuery createQuery(String path) {
        return new FileDigestQuery(path, fileName, "sha256");
    }
}
