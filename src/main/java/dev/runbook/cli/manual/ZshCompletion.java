package dev.runbook.cli.manual;

/**
 * Generates the zsh completion script from the bash script. The result can be sourced, or saved as {@code _runbook} in
 * an {@code fpath} directory, from which zsh loads it on first use.
 */
final class ZshCompletion {
    private ZshCompletion() {}

    static String of(String program, String bash) {
        // Use a function instead of an alias. An alias applies only to code parsed later, and zsh parses an fpath file
        // all at once.
        var functions = bash.replace("alias compopt=complete", "compopt() { :; }");
        return "#compdef " + program + "\n" + functions + """

            # Loaded from fpath, this file is the function that has to complete the current word.
            if [[ "${funcstack[1]}" = _%1$s ]]; then
              _bash_complete -o default -F _complete_%1$s "$@"
            fi
            """.formatted(program);
    }
}
