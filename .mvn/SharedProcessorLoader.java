import java.net.URL;
import java.net.URLClassLoader;
import java.util.Arrays;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Lets all compilations of one Maven build share the classes of Error Prone and NullAway. Otherwise, javac loads them
 * again for the main code and for the tests of each module, and the JVM must optimize them again each time.
 *
 * <p>{@code ./test} puts this class on Maven's boot class path, and the profile {@code lint} names it in javac's option
 * {@code -XDprocloader}. That option is undocumented (see {@code BaseFileManager} in the JDK's source). If it stops
 * working, the analysis only takes longer.
 */
public final class SharedProcessorLoader extends ClassLoader {
    private static final Map<String, ClassLoader> BY_PATH = new ConcurrentHashMap<>();

    public SharedProcessorLoader(URL[] path, ClassLoader parent) {
        super(BY_PATH.computeIfAbsent(Arrays.toString(path), _ -> new URLClassLoader(path, parent)));
    }
}
