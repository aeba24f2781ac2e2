package dev.runbook.engine.language.playbooks;

import dev.runbook.api.model.Problem;
import dev.runbook.engine.formats.yaml.YamlValue;
import dev.runbook.engine.jinja.JinjaException;

/** Creates the failures of a task. They are Jinja's exceptions, so that they pass through any template. */
final class Refusals {
    /** The code of a failure that only follows from one that has been reported. */
    static final String FOLLOW_ON = "follow-on";

    private Refusals() {}

    static JinjaException create(String code, String summary, String hint) {
        return JinjaException.of(JinjaException.Kind.UNSUPPORTED, Problem.onCommandLine(code, summary, hint));
    }

    static JinjaException unsupported(String construct, String hint) {
        return create("ansible-construct", construct + " is not supported", hint);
    }

    static JinjaException invalid(YamlValue value, String expectation) {
        return create("wrong-type", expectation + ", not " + value.describe(), "")
                .at(value.position());
    }

    /** Returns whether Ansible would fail too. Nothing can ignore or rescue any other error, because it is our limit. */
    static boolean isTaskFailure(JinjaException error) {
        if (error.problem().isPresent()) {
            return error.problem()
                    .get()
                    .code()
                    .matches("file-missing|unknown-variable|expression-failed|template-failed");
        }
        return error.kind() == JinjaException.Kind.UNDEFINED || error.kind() == JinjaException.Kind.INVALID;
    }

    /** Returns whether an error names a construct, rather than a value. */
    static boolean isUnsupported(JinjaException error) {
        return error.kind() == JinjaException.Kind.UNSUPPORTED
                && error.problem()
                        .map(problem -> problem.code().matches("ansible-construct|unknown-function"))
                        .orElse(true);
    }
}
