package dev.runbook.cli.testing;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * Declares the shipped runbooks that a test runs to completion. The test fails unless it leaves the journal of a
 * successful run of each. {@code RunbookCatalogTest} requires such a test for every runbook in the catalog.
 *
 * <p>The test class must implement {@link CompletionCheck.Subject}.
 */
@Target(ElementType.METHOD)
@Retention(RetentionPolicy.RUNTIME)
@ExtendWith(CompletionCheck.class)
public @interface Completes {
    /** Returns the names of the runbooks, as in the catalog. */
    String[] value();
}
