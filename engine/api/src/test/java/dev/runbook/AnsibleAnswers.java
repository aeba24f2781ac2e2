package dev.runbook;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.StringJoiner;
import java.util.concurrent.Callable;
import java.util.function.Function;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import tools.jackson.core.type.TypeReference;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/**
 * Replays the recorded answers of Ansible, so that a test that compares with Ansible does not have to run it. A test
 * class registers an instance with {@code @RegisterExtension}, and has the tag {@code ansible}. The answers for a test
 * are in {@code src/test/resources/ansible/CLASS/METHOD.json}.
 *
 * <ul>
 *   <li>{@code -Dgolden.update=true} runs Ansible, and replaces the records.
 *   <li>{@code -Dansible.check=true} runs Ansible, and fails unless the answers equal the records.
 *   <li>A property that selects other inputs or another Ansible runs Ansible, and ignores the records.
 * </ul>
 *
 * <p>Neither an input nor an answer may contain a temporary path, a time or another property of the machine.
 */
public final class AnsibleAnswers implements BeforeEachCallback {
    private static final JsonMapper JSON = JsonMapper.shared();
    private static final Path RECORDS = Path.of("src/test/resources/ansible");

    /** An input up to this length is its own key. The key of a longer input is its beginning and its digest. */
    private static final int MAX_KEY_LENGTH = 240;

    private static final int ABBREVIATION_LENGTH = 60;

    /** A longer list or mapping is written with one entry on each line. */
    private static final int MAX_LINE_LENGTH = 200;

    /** Runs the real Ansible, and returns one answer for each input. */
    @FunctionalInterface
    public interface Oracle<I, A> {
        List<A> ask(List<I> inputs) throws Exception;
    }

    private enum Mode {
        REPLAY,
        RECORD,
        CHECK,
        IGNORE_RECORDS
    }

    private final Mode mode;
    private final List<Path> sharedFiles;

    private Class<?> testClass = AnsibleAnswers.class;
    private String testMethod = "";

    /** The answers that the current test has recorded so far. */
    private ObjectNode recorded = JSON.createObjectNode();

    /**
     * Creates the answers for a test class.
     *
     * @param inputProperties the system properties that select other inputs than the recorded ones, such as a seed
     * @param sharedFiles the files on which all answers depend, such as the script that calls Ansible
     */
    public AnsibleAnswers(List<String> inputProperties, List<Path> sharedFiles) {
        this.sharedFiles = sharedFiles;
        if (isSet(AnsibleBinary.PROPERTY) || inputProperties.stream().anyMatch(AnsibleAnswers::isSet)) {
            mode = Mode.IGNORE_RECORDS;
        } else if (Boolean.getBoolean("golden.update")) {
            mode = Mode.RECORD;
        } else {
            mode = Boolean.getBoolean("ansible.check") ? Mode.CHECK : Mode.REPLAY;
        }
    }

    @Override
    public void beforeEach(ExtensionContext context) {
        testClass = context.getRequiredTestClass();
        testMethod = context.getRequiredTestMethod().getName();
        recorded = JSON.createObjectNode();
    }

    /** Returns the answer for one input, which must describe everything that {@code oracle} passes to Ansible. */
    public <A> A ask(String input, TypeReference<A> type, Callable<A> oracle) throws Exception {
        return askAll(List.of(input), text -> text, type, _ -> List.of(oracle.call()))
                .getFirst();
    }

    /**
     * Returns one answer for each input.
     *
     * @param describe returns a text that contains everything that {@code oracle} passes to Ansible for an input
     */
    public <I, A> List<A> askAll(
            List<I> inputs, Function<I, String> describe, TypeReference<A> type, Oracle<I, A> oracle) throws Exception {
        if (mode == Mode.IGNORE_RECORDS) {
            return oracle.ask(inputs);
        }
        var keys = inputs.stream().map(describe).map(AnsibleAnswers::toKey).toList();
        if (mode == Mode.RECORD) {
            record(keys, oracle.ask(inputs));
        }
        var records = readRecords(keys);
        if (mode == Mode.CHECK) {
            check(keys, records, oracle.ask(inputs));
        }
        var answers = new ArrayList<A>();
        for (var key : keys) {
            answers.add(JSON.readerFor(type).readValue(records.required(key)));
        }
        return answers;
    }

    private JsonNode readRecords(List<String> keys) throws IOException {
        if (!Files.exists(file())) {
            throw createFailure("Ansible's answers for this test are not recorded");
        }
        var content = JSON.readTree(Files.readString(file()));
        if (!content.path("setup").asString("").equals(digestSetup())) {
            throw createFailure("the version of Ansible or one of the files " + sharedFiles + " has changed");
        }
        var records = content.required("answers");
        for (var key : keys) {
            if (!records.has(key)) {
                throw createFailure("Ansible's answer is not recorded for this input: " + key);
            }
        }
        return records;
    }

    private void check(List<String> keys, JsonNode records, List<?> answers) {
        assertThat(answers).hasSameSizeAs(keys);
        var differences = new StringJoiner("\n");
        for (int index = 0; index < keys.size(); index++) {
            var answer = JSON.readTree(JSON.writeValueAsString(answers.get(index)));
            var record = records.required(keys.get(index));
            if (!answer.equals(record)) {
                differences.add(keys.get(index) + "\n  recorded: " + record + "\n  now:      " + answer);
            }
        }
        if (differences.length() > 0) {
            throw createFailure("Ansible's answers differ from the records:\n" + differences);
        }
    }

    private void record(List<String> keys, List<?> answers) throws IOException, InterruptedException {
        assertThat(answers).hasSameSizeAs(keys);
        var version = AnsibleBinary.readVersion();
        assertThat(version).as("the version of ansible-core").startsWith(AnsibleBinary.MINOR_VERSION + ".");
        for (int index = 0; index < keys.size(); index++) {
            recorded.set(keys.get(index), JSON.readTree(JSON.writeValueAsString(answers.get(index))));
        }
        var content = JSON.createObjectNode().put("ansible-core", version).put("setup", digestSetup());
        content.set("answers", recorded);
        Files.createDirectories(directory());
        Files.writeString(file(), format(content, "") + "\n");
        deleteRecordsOfRemovedTests();
    }

    private void deleteRecordsOfRemovedTests() throws IOException {
        var names = new HashSet<String>();
        for (var method : testClass.getDeclaredMethods()) {
            names.add(method.getName() + ".json");
        }
        try (var files = Files.newDirectoryStream(directory())) {
            for (var file : files) {
                if (!names.contains(file.getFileName().toString())) {
                    Files.delete(file);
                }
            }
        }
    }

    private AssertionError createFailure(String reason) {
        return new AssertionError("""
                %s
                hint: record the answers with this command, and review the changes in %s:
                  ./mvnw -pl %s -am package -Dtest='%s#%s' -Dgolden.update=true""".formatted(
                        reason,
                        Repository.ROOT.relativize(file().toAbsolutePath()),
                        Repository.ROOT.relativize(Path.of("").toAbsolutePath()),
                        testClass.getSimpleName(),
                        testMethod));
    }

    private Path directory() {
        return RECORDS.resolve(testClass.getSimpleName());
    }

    private Path file() {
        return directory().resolve(testMethod + ".json");
    }

    private String digestSetup() throws IOException {
        var setup = new StringBuilder(AnsibleBinary.MINOR_VERSION);
        for (var file : sharedFiles) {
            setup.append('\0').append(Files.readString(file));
        }
        return digest(setup.toString());
    }

    private static String toKey(String input) {
        if (input.length() <= MAX_KEY_LENGTH) {
            return input;
        }
        return input.substring(0, input.offsetByCodePoints(0, ABBREVIATION_LENGTH)) + "... " + digest(input);
    }

    private static String digest(String text) {
        try {
            return HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(text.getBytes(UTF_8)), 0, 8);
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every JDK has SHA-256", e);
        }
    }

    private static String format(JsonNode node, String indent) {
        var compact = node.toString();
        if (node.isValueNode() || compact.length() <= MAX_LINE_LENGTH) {
            return compact;
        }
        var inner = indent + " ";
        var lines = new StringJoiner(",\n" + inner, "\n" + inner, "\n" + indent);
        if (node.isArray()) {
            node.forEach(item -> lines.add(format(item, inner)));
            return "[" + lines + "]";
        }
        for (var entry : node.properties()) {
            lines.add(JSON.writeValueAsString(entry.getKey()) + ": " + format(entry.getValue(), inner));
        }
        return "{" + lines + "}";
    }

    private static boolean isSet(String property) {
        return System.getProperty(property) != null;
    }
}
