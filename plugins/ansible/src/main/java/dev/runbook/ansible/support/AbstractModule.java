package dev.runbook.ansible.support;

import dev.runbook.api.module.AnsibleModule;
import dev.runbook.api.module.ModuleTrait;
import java.util.List;
import java.util.Set;

/**
 * A module whose names and traits are fixed.
 *
 * @param <A> the arguments of the module
 */
public abstract class AbstractModule<A extends Record> implements AnsibleModule<A> {
    private final List<String> names;
    private final Set<ModuleTrait> traits;

    protected AbstractModule(String name, ModuleTrait... traits) {
        this(List.of(name), traits);
    }

    protected AbstractModule(List<String> names, ModuleTrait... traits) {
        this.names = names;
        this.traits = Set.of(traits);
    }

    @Override
    public final List<String> names() {
        return names;
    }

    @Override
    public Set<ModuleTrait> traits() {
        return traits;
    }
}
