package dev.runbook.cli;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.File;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandles;
import java.lang.reflect.Field;
import java.nio.file.FileSystems;
import java.nio.file.Path;
import java.util.Map;

/** Changes the environment and the working directory of a {@link ResidentMain}, for which the JDK has no API. */
final class ProcessState {
    private ProcessState() {}

    /** Changes the map behind {@link System#getenv()}. */
    @SuppressWarnings("unchecked") // the unmodifiable view has the type of its map
    static void replaceEnvironment(Map<String, String> variables) throws Throwable {
        var view = System.getenv();
        var environment = (Map<String, String>)
                getTrustedLookup().findGetter(view.getClass(), "m", Map.class).invoke(view);
        environment.clear();
        environment.putAll(variables);
    }

    /** Changes the directory in the kernel, and the copies that the JDK has made at its start. The path must be absolute. */
    @SuppressWarnings("restricted")
    static void changeDirectory(String directory) throws Throwable {
        var linker = Linker.nativeLinker();
        var chdir = linker.downcallHandle(
                linker.defaultLookup().findOrThrow("chdir"),
                FunctionDescriptor.of(ValueLayout.JAVA_INT, ValueLayout.ADDRESS));
        try (var arena = Arena.ofConfined()) {
            if ((int) chdir.invoke(arena.allocateFrom(directory)) != 0) {
                throw new IOException("cannot change to the directory " + directory);
            }
        }
        var lookup = getTrustedLookup();
        lookup.findSetter(Class.forName("sun.nio.fs.UnixFileSystem"), "defaultDirectory", byte[].class)
                .invoke(FileSystems.getDefault(), directory.getBytes(UTF_8));
        Object files = lookup.findStaticGetter(File.class, "FS", Class.forName("java.io.FileSystem"))
                .invoke();
        lookup.findSetter(files.getClass(), "userDir", String.class).invoke(files, directory);
        if (!Path.of("").toAbsolutePath().toString().equals(directory)
                || !new File("").getAbsolutePath().equals(directory)) {
            throw new IllegalStateException("this JDK still resolves paths against its initial working directory");
        }
    }

    /** Plain reflection would need {@code --add-opens}, with which the JVM rejects the startup cache. */
    private static MethodHandles.Lookup getTrustedLookup() throws ReflectiveOperationException {
        var unsafeClass = Class.forName("sun.misc.Unsafe");
        var instance = unsafeClass.getDeclaredField("theUnsafe");
        instance.setAccessible(true);
        var unsafe = instance.get(null);
        var field = MethodHandles.Lookup.class.getDeclaredField("IMPL_LOOKUP");
        var base = unsafeClass.getMethod("staticFieldBase", Field.class).invoke(unsafe, field);
        var offset = unsafeClass.getMethod("staticFieldOffset", Field.class).invoke(unsafe, field);
        return (MethodHandles.Lookup)
                unsafeClass.getMethod("getObject", Object.class, long.class).invoke(unsafe, base, offset);
    }
}
