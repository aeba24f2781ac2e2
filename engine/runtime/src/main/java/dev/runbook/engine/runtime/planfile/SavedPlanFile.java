package dev.runbook.engine.runtime.planfile;

import dev.runbook.api.facts.Facts;
import dev.runbook.api.facts.InspectedPath;
import dev.runbook.api.model.ConfirmationPrompt;
import dev.runbook.api.model.Problem;
import dev.runbook.api.model.SecretMasker.OutputPolicy;
import dev.runbook.api.model.Sha256;
import dev.runbook.api.model.SuggestedCommand;
import dev.runbook.api.step.RunIdentity;
import dev.runbook.api.step.StepExecutionRole;
import dev.runbook.engine.formats.json.JsonErrorFormatter;
import dev.runbook.engine.formats.json.JsonRecordMapper;
import dev.runbook.engine.language.TaskOrigin;
import dev.runbook.engine.language.catalog.Catalog;
import dev.runbook.engine.runtime.journal.RunEvent;
import dev.runbook.engine.runtime.journal.TaskRecord;
import dev.runbook.engine.runtime.plan.HostPlan;
import dev.runbook.engine.runtime.plan.Plan;
import dev.runbook.engine.runtime.plan.PlannedStep;
import dev.runbook.engine.runtime.plan.SerialOrigin;
import dev.runbook.engine.runtime.plan.UnreachableHostPolicy;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.regex.Pattern;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.SerializationFeature;
import tools.jackson.databind.exc.InvalidTypeIdException;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/**
 * Reads and writes the file format of a saved plan: a JSON object with a type, a version, and a checksum of the
 * content. The checksum detects truncated or edited files but does not authenticate them. Like a runbook, the file is
 * only as trustworthy as the users who can write to it.
 */
public final class SavedPlanFile {
    /** The version of the saved plan format. Increment it when older plans can no longer be applied. */
    public static final int VERSION = 6;

    private static final String TYPE = "saved-plan";
    private static final Pattern HEADER = Pattern.compile("\\s*\\{\\s*\"type\"\\s*:\\s*\"" + TYPE + "\"");

    private SavedPlanFile() {}

    /** Holds the lazily created JSON mapper, so that calling {@link #isSavedPlan} on a runbook stays fast. */
    private static final class JsonMapperHolder {
        static final JsonMapper MAPPER = JsonRecordMapper.createStrictMapper();
    }

    public sealed interface ParseResult {
        record ParsedPlan(SavedPlan saved) implements ParseResult {}

        record ParseFailure(Problem problem) implements ParseResult {}
    }

    private record PlanDocument(String type, int version, String sha256, PlanContent plan) {}

    /** The part of a saved plan file that the checksum covers. Hosts are stored as lists to preserve their order. */
    private record PlanContent(
            RunIdentity run,
            String runbook,
            RunEvent.RunInvocation call,
            List<StepEntry> steps,
            Map<String, List<String>> groups,
            List<HostFactsEntry> hosts,
            SortedMap<String, String> inventory,
            List<Problem> warnings,
            Optional<List<String>> impact,
            Optional<List<InspectedPath>> paths,
            Optional<List<TaskRecord>> tasks,
            Optional<SavedEvaluation> evaluation,
            Optional<List<String>> masked) {}

    private record StepEntry(
            int index,
            String name,
            String type,
            Set<StepExecutionRole> roles,
            boolean commits,
            boolean rollsBack,
            Optional<ConfirmationPrompt> question,
            Optional<Integer> barrier,
            Optional<SerialOrigin> serial,
            Optional<TaskOrigin> task,
            List<HostPlanEntry> hosts) {}

    private record HostPlanEntry(String host, HostPlan plan) {}

    private record HostFactsEntry(ObjectNode facts, SortedMap<String, String> fingerprint) {}

    /** Returns whether the text starts with the header of a saved plan, which distinguishes it from a runbook. */
    public static boolean isSavedPlan(String text) {
        return HEADER.matcher(text).lookingAt();
    }

    /** Serializes a plan to JSON. The result includes file contents, so it must be stored in a private file. */
    public static String write(Catalog catalog, SavedPlan saved) {
        var codec = createFactsCodec(catalog);
        var content = toPlanContent(saved, codec, Optional.empty());
        // The commands that read the file do not know which of its texts came from variables with the names of secrets.
        var masked = OutputPolicy.current().listSecretsIn(JsonMapperHolder.MAPPER.writeValueAsString(content));
        if (!masked.isEmpty()) {
            content = toPlanContent(saved, codec, Optional.of(masked));
        }
        var document =
                new PlanDocument(TYPE, VERSION, computeChecksum(JsonMapperHolder.MAPPER.valueToTree(content)), content);
        return JsonMapperHolder.MAPPER.writeValueAsString(document) + "\n";
    }

    public static ParseResult read(Catalog catalog, String name, String text) {
        try {
            var document = JsonMapperHolder.MAPPER.readTree(text);
            var version = document.path("version");
            if (!document.path("type").asString("").equals(TYPE)) {
                return createParseFailure(name + " is not a saved plan");
            }
            if (!version.isInt() || version.asInt() != VERSION) {
                return createVersionMismatchFailure(name, version);
            }
            if (!computeChecksum(document.path("plan"))
                    .equals(document.path("sha256").asString(""))) {
                return createParseFailure(name + " was modified after it was saved (checksum mismatch)");
            }
            var content = JsonMapperHolder.MAPPER
                    .treeToValue(document, PlanDocument.class)
                    .plan();
            content.masked().orElse(List.of()).forEach(OutputPolicy.current()::addStoredSecret);
            var hosts = content.hosts().stream().map(HostFactsEntry::facts).toList();
            var codec = createFactsCodec(catalog);
            var unknown = codec.listUnknownFields(hosts);
            return unknown.isEmpty()
                    ? new ParseResult.ParsedPlan(toSavedPlan(content, codec.read(hosts, content.groups())))
                    : createParseFailure(
                            name + " contains facts that no installed plugin can read: " + String.join(", ", unknown));
        } catch (InvalidTypeIdException e) {
            return new ParseResult.ParseFailure(Problem.onCommandLine(
                    "bad-plan",
                    name + " contains " + e.getTypeId() + ", which no loaded plugin provides",
                    "load the plugin with --plugin JAR, or create a new plan"));
        } catch (JacksonException e) {
            return createParseFailure(name + " is truncated or corrupt: " + JsonErrorFormatter.formatErrorMessage(e));
        }
    }

    static StoredFactsCodec createFactsCodec(Catalog catalog) {
        return new StoredFactsCodec(catalog, JsonMapperHolder.MAPPER);
    }

    private static ParseResult createVersionMismatchFailure(String name, JsonNode version) {
        var format = version.isMissingNode() ? "no format version" : "format " + version;
        return createParseFailure(name + " was saved by a different version of runbook (" + format
                + "; this version supports format " + VERSION + ")");
    }

    private static ParseResult createParseFailure(String summary) {
        return new ParseResult.ParseFailure(Problem.onCommandLine(
                "bad-plan",
                summary,
                "create a new plan with "
                        + SuggestedCommand.of("plan", "RUNBOOK")
                                .withInventory()
                                .with("-o", "FILE")
                                .inBackticks()));
    }

    /** Returns the SHA-256 of a plan's JSON without whitespace, so that reformatting the file does not change it. */
    private static String computeChecksum(JsonNode content) {
        return Sha256.hashText(JsonMapperHolder.MAPPER
                .writer()
                .without(SerializationFeature.INDENT_OUTPUT)
                .writeValueAsString(content));
    }

    private static PlanContent toPlanContent(SavedPlan saved, StoredFactsCodec codec, Optional<List<String>> masked) {
        var plan = saved.plan();
        var hosts = new ArrayList<HostFactsEntry>();
        codec.write(plan.facts())
                .forEach((host, facts) -> hosts.add(new HostFactsEntry(
                        facts,
                        Objects.requireNonNull(saved.fingerprints().get(host)).parts())));
        return new PlanContent(
                plan.run(),
                plan.runbook(),
                saved.call(),
                plan.steps().stream().map(SavedPlanFile::convertStep).toList(),
                plan.facts().groups(),
                hosts,
                saved.inventory(),
                plan.warnings(),
                Optional.of(saved.impact()).filter(impact -> !impact.isEmpty()),
                Optional.of(plan.facts().paths()).filter(paths -> !paths.isEmpty()),
                saved.tasks(),
                saved.evaluation(),
                masked);
    }

    private static StepEntry convertStep(PlannedStep step) {
        var hosts = new ArrayList<HostPlanEntry>();
        step.hosts().forEach((host, planned) -> hosts.add(new HostPlanEntry(host, planned)));
        return new StepEntry(
                step.index(),
                step.name(),
                step.type(),
                step.roles(),
                step.commits(),
                step.rollsBack(),
                step.question(),
                step.barrier(),
                step.serial(),
                step.task(),
                hosts);
    }

    private static SavedPlan toSavedPlan(PlanContent content, Facts facts) {
        var fingerprints = new LinkedHashMap<String, HostFingerprint>();
        for (var host : content.hosts()) {

            fingerprints.put(host.facts().path("host").asString(), new HostFingerprint(host.fingerprint()));
        }
        var plan = new Plan(
                content.run(),
                content.runbook(),
                content.steps().stream().map(SavedPlanFile::convertStep).toList(),
                facts.withPaths(content.paths().orElse(List.of()))
                        .withUnreachableHosts(UnreachableHostPolicy.findHostsDeclaredUnreachable(content.warnings())),
                content.warnings());
        return new SavedPlan(
                plan,
                content.call(),
                fingerprints,
                content.inventory(),
                content.impact().orElse(List.of()),
                content.tasks(),
                content.evaluation());
    }

    private static PlannedStep convertStep(StepEntry step) {
        var hosts = new LinkedHashMap<String, HostPlan>();
        step.hosts().forEach(onHost -> hosts.put(onHost.host(), onHost.plan()));
        return new PlannedStep(
                step.index(),
                step.name(),
                step.type(),
                step.roles(),
                hosts,
                step.commits(),
                step.rollsBack(),
                step.question(),
                step.barrier(),
                step.serial(),
                step.task());
    }
}
