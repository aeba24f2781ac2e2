package dev.runbook;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** The files of all modules, as they are in the checkout. */
final class Sources {
    static final Path TOP = Path.of("../..").toAbsolutePath().normalize();

    private static final List<String> ROOMS = List.of("engine", "fleet", "src", "demo");

    private Sources() {}

    static List<Path> java() {
        return ROOMS.stream().flatMap(room -> below(room, ".java").stream()).toList();
    }

    /** Files below a folder, or the file itself, without what builds made. */
    static List<Path> below(String folder, String... endings) {
        try (Stream<Path> files = Files.walk(TOP.resolve(folder))) {
            return files.filter(Files::isRegularFile)
                    .filter(file -> !file.toString().contains("/target/"))
                    .filter(file -> Stream.of(endings).anyMatch(file.toString()::endsWith))
                    .sorted()
                    .toList();
        } catch (IOException e) {
            throw new java.io.UncheckedIOException(e);
        }
    }
}
