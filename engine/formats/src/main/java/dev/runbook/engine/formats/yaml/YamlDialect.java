package dev.runbook.engine.formats.yaml;

/** The kind of file that a YAML text is. In both kinds, scalars have Ansible's types and {@code <<} merges mappings. */
public enum YamlDialect {
    /** A runbook or an input value, in which the only custom tag is {@code !unsafe}. */
    RUNBOOK,
    /**
     * An inventory or a variables file. Tagged ({@code !vault}) and templated ({@code {{ }}}) values are accepted as
     * {@link YamlValue.ScalarKind#OPAQUE}.
     */
    INVENTORY
}
