package dev.runbook.api;

import dev.runbook.api.module.AnsibleModule;
import dev.runbook.api.step.StepType;
import java.util.List;
import java.util.Objects;

/**
 * The step types for one subject, together with their actions and probes. A jar names its implementation in
 * {@code META-INF/services/dev.runbook.api.Plugin}. The implementation needs a public constructor without
 * parameters.
 */
public interface Plugin {
    /** The version of the plugin API. It increases with every change that can break an existing plugin. */
    int API_VERSION = 2;

    /**
     * Returns {@link #API_VERSION}. The compiler copies the constant into the plugin, so the result is the version that
     * the plugin was built against.
     */
    int apiVersion();

    /** Returns the name for messages and journals, in kebab case. */
    String name();

    /** Returns the version for messages and journals. The default is the jar's {@code Implementation-Version}. */
    default String version() {
        return Objects.requireNonNullElse(getClass().getPackage().getImplementationVersion(), "unversioned");
    }

    /** Returns the step types, in the order of the reference documentation. */
    List<StepType<?>> steps();

    /** Returns the Ansible modules that playbooks and runbooks can call. */
    default List<AnsibleModule<?>> modules() {
        return List.of();
    }

    /**
     * Returns the plugin's actions, probes and edits, so that journals and saved plans can be read. Each class is a record
     * with a {@link dev.runbook.api.model.StoredName}, or a sealed interface of such records.
     */
    default List<Class<?>> storedTypes() {
        return List.of();
    }
}
