package dev.runbook.engine.interpreter.variables;

import dev.runbook.api.model.Sha256;
import dev.runbook.engine.interpreter.stage.HostReader;
import dev.runbook.engine.jinja.ControllerAccess;
import dev.runbook.engine.jinja.ControllerAccess.PathProperty;
import dev.runbook.engine.jinja.JinjaException;
import dev.runbook.engine.jinja.JinjaTemplate;
import dev.runbook.engine.jinja.JinjaValue;
import dev.runbook.engine.jinja.SecretNames;
import dev.runbook.engine.jinja.TemplateSyntax;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Reads from the controller for the templates of a task. Each answer holds for one stage, and is recorded for a replay.
 *
 * @param template the template file that is being rendered
 */
public record ControllerReads(TaskScope scope, Optional<Path> template) implements ControllerAccess {
    private static final Path HOST_NAME = Path.of("/proc/sys/kernel/hostname");

    /** Returns the scope for a template file, which can include other files. */
    public static TaskScope enterTemplate(TaskScope scope, String name, Path template, Object destination) {
        var reads = new ControllerReads(scope, Optional.of(template));
        return scope.with(Map.of(
                VARIABLE,
                reads,
                "template_host",
                defer(() -> reads.readProperty(
                        "host name", () -> Files.readString(HOST_NAME).strip())),
                "template_uid",
                defer(() -> reads.readProperty(
                        "owner of " + template, () -> Files.getOwner(template).getName())),
                "template_mtime",
                defer(() -> toDate(Instant.parse(reads.readProperty(
                                "time of " + template,
                                () -> Files.getLastModifiedTime(template).toInstant()))
                        .atZone(ZoneId.systemDefault()))),
                "template_run_date",
                defer(() -> toDate(reads.readClock())),
                "template_path",
                name,
                "template_fullpath",
                template.toString(),
                "template_destpath",
                destination));
    }

    private static Variable defer(Supplier<Object> value) {
        return Variable.computed(value, () -> false);
    }

    private static Object toDate(ZonedDateTime time) {
        return new JinjaValue.DateTime(time.toLocalDateTime().truncatedTo(ChronoUnit.MICROS));
    }

    private String readProperty(String key, Callable<Object> source) {
        return readOnce(key, () -> {
            try {
                return source.call();
            } catch (Exception e) {
                throw JinjaException.unreadable("cannot read the " + key + ": " + e.getMessage(), "");
            }
        });
    }

    @Override
    public ZonedDateTime readClock() {
        scope.sources.stages().limits().noteEstimateIf(!scope.sources.stages().isUpToDate());
        return ZonedDateTime.parse(readOnce(HostReader.CLOCK, () -> ZonedDateTime.now(ZoneId.systemDefault())));
    }

    @Override
    public String drawRandomSeed() {
        var stages = scope.sources.stages();
        stages.limits().noteEstimateIf(!stages.isUpToDate());
        return scope.sources.seeds().draw();
    }

    @Override
    public Optional<String> readEnvironment(String name) {
        var files = scope.sources.files();
        return files
                .readOnce(
                        HostReader.ENVIRONMENT + name,
                        () -> Stream.ofNullable(files.environment().ansible().get(name))
                                .toList())
                .stream()
                .findFirst()
                .map(value -> SecretNames.note(name, value));
    }

    @Override
    public boolean hasProperty(String name, PathProperty property) {
        var path = locate(name);
        return !name.isEmpty()
                && Boolean.parseBoolean(readOnce(property + " " + Sha256.hashText(name), () -> switch (property) {
                    case EXISTS -> Files.exists(path);
                    case FILE -> Files.isRegularFile(path);
                    case DIRECTORY -> Files.isDirectory(path);
                    case LINK -> Files.isSymbolicLink(path);
                }));
    }

    @Override
    public String resolveLinks(String name) {
        var path = locate(name);
        return readOnce("real path " + Sha256.hashText(name), () -> {
            try {
                return path.toFile().getCanonicalPath();
            } catch (IOException e) {
                throw JinjaException.invalid("realpath failed: " + e.getMessage());
            }
        });
    }

    @Override
    public Optional<JinjaTemplate> findTemplate(String name, TemplateSyntax syntax) {
        var including = template.orElseThrow(
                () -> JinjaException.unsupported("{% include %} or {% import %} outside a template file"));
        // As in Jinja, a name cannot leave the search path.
        if (("/" + name + "/").contains("/../")) {
            return Optional.empty();
        }
        return scope.findFile("templates", "./" + name)
                .or(() -> scope.findFile("templates", including.getParent() + "/" + name))
                .map(path -> scope.sources.files().readTemplate(path, syntax));
    }

    private Path locate(String name) {
        if (name.contains("\0")) {
            throw JinjaException.invalid("a path cannot contain a null character");
        }
        var files = scope.sources.files();
        files.requireCurrentFiles(scope.host().name());
        var path = files.environment().workingDirectory().resolve(name.endsWith("/") ? name + "." : name);
        files.requireCurrentSharedFiles(List.of(path.normalize()), scope.host().name());
        return path;
    }

    private String readOnce(String key, Supplier<Object> source) {
        return scope.sources
                .files()
                .readOnce(key, () -> List.of(source.get().toString()))
                .getFirst();
    }
}
