package dev.runbook.engine.language;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.engine.language.inventory.source.InvocationEnvironment;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks that loading never throws an exception, using randomly mutated copies of the test cases. */
class LoadRobustnessTest {
    private static final String CHARACTERS = "{}[]:,-?*&!|>'\"%@`\n\t ${}#.\\=~xé0";
    private static final int RUNS = 400;

    @TempDir
    Path directory;

    @Test
    void loadsRandomlyEditedRunbooksAndInventoriesWithoutThrowing() throws IOException {
        var random = new Random(20);
        var runbooks = readCaseFiles("runbook.yml");
        var inventories = readCaseFiles("inventory.yml");
        for (var run = 0; run < RUNS; run++) {
            var runbook = mutate(runbooks.get(random.nextInt(runbooks.size())), random);
            var inventory = mutate(inventories.get(random.nextInt(inventories.size())), random);
            Files.writeString(directory.resolve("runbook.yml"), runbook);
            Files.writeString(directory.resolve("inventory.yml"), inventory);
            var loaded = new RunbookLoader(SampleSteps.CATALOG)
                    .load(new RunbookLoadRequest(
                            Path.of("runbook.yml"),
                            List.of(Path.of("inventory.yml")),
                            List.of(new RunbookLoadRequest.InputArgument("snapshot=x", "-e")),
                            Optional.empty(),
                            Set.of(),
                            new InvocationEnvironment(directory, Path.of("/home/me"), "me")));
            assertThat(LoadResultFormatter.format(loaded))
                    .as(runbook + "\n---\n" + inventory)
                    .isNotEmpty();
        }
    }

    private static List<String> readCaseFiles(String name) throws IOException {
        List<String> texts = new ArrayList<>();
        for (var directory :
                LoadCasesTest.cases().filter(it -> !it.equals("not-utf8")).toList()) {
            var file = LoadCasesTest.CASES.resolve(directory).resolve(name);
            if (Files.exists(file)) {
                texts.add(Files.readString(file));
            }
        }
        return texts;
    }

    private static String mutate(String text, Random random) {
        var changed = new StringBuilder(text);
        for (var change = random.nextInt(4); change > 0 && changed.length() > 1; change--) {
            var at = random.nextInt(changed.length());
            var character = CHARACTERS.charAt(random.nextInt(CHARACTERS.length()));
            switch (random.nextInt(3)) {
                case 0 -> changed.delete(at, Math.min(changed.length(), at + 1 + random.nextInt(20)));
                case 1 -> changed.insert(at, character);
                default -> changed.setCharAt(at, character);
            }
        }
        return changed.toString();
    }
}
