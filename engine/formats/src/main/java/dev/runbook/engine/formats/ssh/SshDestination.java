package dev.runbook.engine.formats.ssh;

import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * An {@code ssh} destination, such as {@code host}, {@code user@host}, {@code [::1]}, {@code ssh://user@host:22} or,
 * for jump hosts, {@code user@host:22}.
 *
 * @param user the text before the last {@code @}, because a user name may itself contain that character
 */
public record SshDestination(Optional<String> user, String address, Optional<Integer> port) {
    private static final Pattern URI = Pattern.compile("ssh://(?:(.+)@)?(\\[[^]]+]|[^:@\\[\\]]+)(?::(\\d{1,5}))?/?");
    private static final Pattern JUMP = Pattern.compile("(?:(.+)@)?(\\[[^]]+]|[^:@\\[\\]]+)(?::(\\d{1,5}))?/?");
    /** Matches the destination argument of ssh. It cannot include a port, so an IPv6 address needs no brackets. */
    private static final Pattern HOST = Pattern.compile("(?:(.+)@)?(\\[[^]]+]|[^@\\[\\]]+)()");

    /** Parses a jump host. Returns empty if the text is invalid. */
    public static Optional<SshDestination> parse(String text) {
        return of(URI.matcher(text)).or(() -> of(JUMP.matcher(text)));
    }

    /** Parses the value of {@code ansible_host}, which Ansible passes to ssh unchanged. */
    public static SshDestination ofHost(String text) {
        return of(URI.matcher(text))
                .or(() -> of(HOST.matcher(text)))
                .orElse(new SshDestination(Optional.empty(), text, Optional.empty()));
    }

    private static Optional<SshDestination> of(Matcher matcher) {
        if (!matcher.matches()) {
            return Optional.empty();
        }
        var digits = Optional.ofNullable(matcher.group(3)).filter(text -> !text.isEmpty());
        var port = digits.map(Integer::parseInt);
        if (port.isPresent() && (port.get() < 1 || port.get() > 65535)) {
            return Optional.empty();
        }
        var address = matcher.group(2).replace("[", "").replace("]", "");
        return Optional.of(new SshDestination(Optional.ofNullable(matcher.group(1)), address, port));
    }
}
