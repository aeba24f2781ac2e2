import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.engine.support.descriptor.ClassSource;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;

/**
 * Moves the thread of each test class into a cgroup with the name of that class. The threads and processes that the
 * class starts inherit the cgroup. See {@code test-cpu}, which reads the CPU time of each cgroup.
 */
public final class CpuGroupListener implements TestExecutionListener {
    private static final Path ROOT = Path.of("/sys/fs/cgroup/cpuacct/runbook-tests");

    /** The group for the compiler threads and the garbage collector, which serve all classes of the module. */
    private final String moduleGroup =
            "JVM-of-" + Path.of("").toAbsolutePath().getFileName();

    public CpuGroupListener() {
        join(moduleGroup, "cgroup.procs");
    }

    @Override
    public void executionStarted(TestIdentifier test) {
        if (test.getSource().orElse(null) instanceof ClassSource source) {
            join(source.getJavaClass().getNestHost().getSimpleName(), "tasks");
        }
    }

    @Override
    public void executionFinished(TestIdentifier test, TestExecutionResult result) {
        if (test.getSource().orElse(null) instanceof ClassSource source
                && !source.getJavaClass().isMemberClass()) {
            join(moduleGroup, "tasks");
        }
    }

    /** Moves the calling thread ({@code tasks}) or the calling process ({@code cgroup.procs}) into a group. */
    private static void join(String group, String file) {
        try {
            Files.writeString(Files.createDirectories(ROOT.resolve(group)).resolve(file), "0");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
