package dev.runbook.engine.interpreter.testing;

import dev.runbook.api.model.CommandResult;
import dev.runbook.engine.interpreter.stage.HostReader;
import dev.runbook.engine.language.inventory.InventoryHost;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The hosts a and b, which have no facts and answer no read. */
final class UnknownHosts implements HostReader {
    @Override
    public Map<String, Map<String, Object>> gatherFacts(List<InventoryHost> hosts) {
        return Map.of("a", Map.of(), "b", Map.of());
    }

    @Override
    public List<Optional<CommandResult>> read(List<Read> reads) {
        return Collections.nCopies(reads.size(), Optional.empty());
    }

    @Override
    public boolean allowsCommands() {
        return true;
    }
}
