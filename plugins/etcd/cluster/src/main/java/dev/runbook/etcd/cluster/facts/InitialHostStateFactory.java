package dev.runbook.etcd.cluster.facts;

import dev.runbook.api.model.PathState;
import dev.runbook.api.model.PredictedHostState;
import dev.runbook.engine.runtime.facts.FileFacts;

/** Derives the state of a host before the first step from the host's facts. */
final class InitialHostStateFactory {
    private InitialHostStateFactory() {}

    static PredictedHostState addHostFacts(PredictedHostState inspected, HostFacts facts) {
        var state = inspected;
        if (facts.manifests().isPresent()) {
            for (var manifest : facts.manifests().get().manifests()) {
                state = withFile(state, manifest, facts);
            }
        }
        for (var unit : facts.units().values()) {
            state = state.withSystemdUnitState(unit.unit(), unit.isActive());
        }
        if (facts.member().isPresent()) {
            var member = facts.member().get();
            state = withDirectory(state, member.data());
            if (member.walDir().isPresent()) {
                state = withDirectory(state, member.walDir().get());
            }
            for (var file : member.listUnitFiles()) {
                state = withFile(state, file, facts);
            }
        }
        return state;
    }

    private static PredictedHostState withFile(PredictedHostState state, FileFacts file, HostFacts facts) {
        var named = isLink(state, file.path())
                ? state
                : state.withPath(file.path(), new PathState.FileWithUnknownContent(file.attributes()));
        return named.withPath(facts.resolvePath(file.path()), new PathState.TextFile(file.text(), file.attributes()));
    }

    private static boolean isLink(PredictedHostState state, String path) {
        return state.findPathState(path).orElse(null) instanceof PathState.SymbolicLink;
    }

    private static PredictedHostState withDirectory(PredictedHostState state, DataDirectoryFacts data) {
        return isLink(state, data.path())
                ? state
                : state.withPath(
                        data.path(),
                        data.present() ? new PathState.Directory(data.attributes()) : new PathState.AbsentPath());
    }
}
