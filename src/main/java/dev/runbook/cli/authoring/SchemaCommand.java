package dev.runbook.cli.authoring;

import dev.runbook.cli.environment.CommandEnvironment;
import dev.runbook.cli.terminal.ExitCode;
import dev.runbook.engine.language.catalog.Catalog;
import dev.runbook.engine.language.schema.JsonSchemas;
import java.util.Locale;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** The {@code runbook schema} command. */
@Command(
        name = "schema",
        description = {
            "Prints the JSON Schema (2020-12) for runbooks or inventories, for use in editors and other tools.",
            "To use the schema with yaml-language-server, start the YAML file with this line: # yaml-language-server:"
                    + " $$schema=FILE"
        })
public final class SchemaCommand implements Callable<Integer> {
    enum SchemaKind {
        RUNBOOK,
        INVENTORY;

        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    @Parameters(
            paramLabel = "KIND",
            arity = "0..1",
            defaultValue = "runbook",
            description = "The schema to print: runbook (default) or inventory.")
    SchemaKind kind = SchemaKind.RUNBOOK;

    private final CommandEnvironment environment;

    public SchemaCommand(CommandEnvironment environment) {
        this.environment = environment;
    }

    @Override
    public Integer call() {
        var schema = switch (kind) {
            case RUNBOOK -> JsonSchemas.generateRunbookSchema(Catalog.installed());
            case INVENTORY -> JsonSchemas.generateInventorySchema();
        };
        environment.out().print(schema);
        return ExitCode.DONE.number();
    }
}
