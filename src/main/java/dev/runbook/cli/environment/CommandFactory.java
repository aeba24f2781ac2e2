package dev.runbook.cli.environment;

import java.util.List;
import picocli.CommandLine;

/** Creates the commands for picocli, and passes the environment to those whose constructor takes it. */
public record CommandFactory(CommandEnvironment environment) implements CommandLine.IFactory {
    @Override
    public <K> K create(Class<K> type) throws Exception {
        for (var constructor : type.getDeclaredConstructors()) {
            if (List.of(constructor.getParameterTypes()).equals(List.of(CommandEnvironment.class))) {
                constructor.setAccessible(true);
                return type.cast(constructor.newInstance(environment));
            }
        }
        return CommandLine.defaultFactory().create(type);
    }
}
