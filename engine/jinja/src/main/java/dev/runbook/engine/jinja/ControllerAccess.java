package dev.runbook.engine.jinja;

import java.time.ZonedDateTime;
import java.util.Optional;

/** What the templates of a playbook can read from the controller. A resumed run must get the same answers. */
public interface ControllerAccess {
    /** The variable that supplies the implementation. */
    String VARIABLE = "<controller>";

    /** The properties of a path that a test can query. All but {@link #LINK} follow symbolic links. */
    enum PathProperty {
        EXISTS,
        FILE,
        DIRECTORY,
        LINK
    }

    /** Returns the time in the controller's time zone. */
    ZonedDateTime readClock();

    /** Returns 64 random hexadecimal digits, which differ at each call. */
    String drawRandomSeed();

    Optional<String> readEnvironment(String name);

    boolean hasProperty(String path, PathProperty property);

    /** Returns an absolute path without symbolic links. The path does not have to exist. */
    String resolveLinks(String path);

    /** Finds the file of an {@code include} or {@code import} tag. */
    Optional<JinjaTemplate> findTemplate(String name, TemplateSyntax syntax);
}
