package dev.runbook.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.runbook.GoldenFiles;
import dev.runbook.api.model.StoredName;
import dev.runbook.engine.formats.json.JsonRecordMapper;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Tests that renaming a class, a record component or an enum constant cannot change a stored file unnoticed. */
class StoredNamesTest {
    /**
     * Regenerate the file only to add lines. If a line disappears, existing files become unreadable: keep the previous
     * name with {@link StoredName}.
     */
    @Test
    void keepsEveryStoredName() throws IOException {
        var file = Path.of("test/resources/stored/names.txt").toAbsolutePath();
        GoldenFiles.assertMatches(file.toString(), String.join("\n", StoredNameCatalog.listAll()) + "\n");
    }

    sealed interface Original {
        enum Speed {
            FAST
        }

        @StoredName("sample.move")
        record Move(String from, Speed speed) implements Original {}
    }

    sealed interface Renamed {
        enum Pace {
            @StoredName("FAST")
            QUICK
        }

        @StoredName("sample.move")
        record Relocation(
                @StoredName("from") String source,
                @StoredName("speed") Pace pace) implements Renamed {}
    }

    @Test
    void readsAndWritesSameJsonAfterEverythingIsRenamed() {
        var json =
                JsonRecordMapper.createStrictMapper().writeValueAsString(new Original.Move("/a", Original.Speed.FAST));
        var renamed = JsonRecordMapper.createStrictMapper();
        var relocation = new Renamed.Relocation("/a", Renamed.Pace.QUICK);

        assertThat(renamed.readValue(json, Renamed.class)).isEqualTo(relocation);
        assertThat(renamed.writeValueAsString(relocation)).isEqualTo(json);
        assertThat(StoredNameCatalog.list(Map.of("file", Renamed.class)))
                .isEqualTo(StoredNameCatalog.list(Map.of("file", Original.class)))
                .contains("sample.move:from string", "sample.move:speed = FAST");
    }

    sealed interface Unnamed {
        @StoredName("sample.stay")
        record Stay() implements Unnamed {}

        record Move() implements Unnamed {}
    }

    @Test
    void rejectsStoredTypeWithoutExplicitName() {
        assertThatThrownBy(() -> JsonRecordMapper.createMapper().writeValueAsString(new Unnamed.Move()))
                .hasMessageContaining("Unnamed$Move is written to files, so it needs an annotation");
        assertThatThrownBy(() -> StoredNameCatalog.list(Map.of("file", Unnamed.class)))
                .hasMessageContaining("@StoredName");
    }

    @Test
    void rejectsTwoTypesWithSameStoredName() {
        assertThatThrownBy(() -> StoredNameCatalog.list(Map.of("one", Original.class, "two", Renamed.class)))
                .hasMessageContaining("have the same stored name sample.move");
    }
}
