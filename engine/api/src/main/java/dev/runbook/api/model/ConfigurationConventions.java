package dev.runbook.api.model;

import java.util.List;
import java.util.Optional;
import java.util.ServiceLoader;
import java.util.function.Function;

/**
 * Describes the configuration files of a plugin's software, for the safeguards that apply to every runbook. An
 * implementation is declared in {@code META-INF/services} on the class path, because secrets are masked even before
 * external plugins are loaded.
 *
 * <p>This interface is internal, and may change in any release.
 */
public interface ConfigurationConventions {
    /** The implementations on the class path. */
    List<ConfigurationConventions> INSTALLED =
            ServiceLoader.load(ConfigurationConventions.class, ConfigurationConventions.class.getClassLoader()).stream()
                    .map(ServiceLoader.Provider::get)
                    .toList();

    /**
     * Returns the keys of the YAML or JSON mappings in which every value is a secret, whatever its name.
     *
     * @param text untrusted text in any format, which may be truncated
     */
    List<String> findSecretMappings(String text);

    /**
     * Describes a YAML document of this software, so that the document is not mistaken for an inventory.
     *
     * @param fields returns the value of a top-level key
     * @return a noun with its article, or empty for any other document
     */
    Optional<String> describeDocument(Function<String, Optional<String>> fields);

    /** Returns the shell patterns, without whitespace, of configuration files outside /etc and the unit directories. */
    List<String> configurationPaths();

    /**
     * Returns the names of the services. Before a cleanup removes a directory, it follows the paths in each
     * configuration file that mentions one of them, to find out whether the directory is in use.
     */
    List<String> serviceNames();

    /**
     * Returns extended regular expressions for the absolute paths inside the software's data directories, wherever a run
     * retains them. A cleanup keeps a directory if such a path matches none of the {@link #dataFilePatterns}.
     */
    default List<String> dataDirectoryPatterns() {
        return List.of();
    }

    /** Returns extended regular expressions for the absolute paths that the software itself creates in its data. */
    default List<String> dataFilePatterns() {
        return List.of();
    }
}
