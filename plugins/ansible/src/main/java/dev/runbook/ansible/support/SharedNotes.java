package dev.runbook.ansible.support;

/** The texts that the references of several modules share. Each is named after its first argument or field. */
public final class SharedNotes {
    public static final String DIFFERENT_BACKUP =
            "in a directory of static pods, where the kubelet could run it, the backup goes to the parent directory. A rollback removes a backup";
    public static final String FAILS_INSTEAD = "where that matters, the task fails and says why";
    public static final String NOT_ON_HOST = "nothing on the host and no result depends on it";
    public static final String WAITS_LONGER = "the task waits at least as long as in Ansible, for the same outcome";
    public static final String DIFFERENT_DECRYPT =
            "a file that Ansible Vault has encrypted is refused, unless the value is `false`";
    public static final String DIFFERENT_ENCODING =
            "only UTF-8, ASCII, ISO 8859 and Windows-125x are accepted, because Python and Java differ in " + "others";
    public static final String DIFFERENT_FOLLOW = "a symbolic link is always followed";
    public static final String DIFFERENT_FOLLOW_OF_COPY =
            "is refused if another user may control the link, or if `dest` is a directory that contains links";
    public static final String DIFFERENT_STDERR =
            "over SSH, it lacks the line with which ssh reports the end of the connection";
    public static final String DIFFERENT_UNSAFE_WRITES = "has no effect, because a file is never written in place";
    public static final String MISSING_MSG =
            "is defined only after a failure, because the status line and the headers are not recorded";
    public static final String MISSING_SRC = "names a temporary file of Ansible";
    public static final String MISSING_START = "results do not record times";
    public static final String REFUSED_ATTRIBUTES =
            "a rollback cannot replace an immutable file. Run chattr with `command`";
    public static final String REFUSED_CIPHERS =
            "configures the HTTP client of Python. The defaults of the host's curl apply";
    public static final String REFUSED_FORCE =
            "would remove an account that is in use, and the next account with that ID would get its "
                    + "processes and files";
    public static final String REFUSED_HTTP_AGENT = "is only another way to set a header. Set User-Agent in `headers`";
    public static final String REFUSED_LOCAL =
            "selects the tools of libuser, whose changes may lie outside the files that a rollback restores";
    public static final String REFUSED_NON_UNIQUE =
            "a rollback finds the files and the processes of an account by its ID, so the ID must be unique";
    public static final String REFUSED_UID_MIN =
            "only overrides /etc/login.defs for one call. Set `uid` or `gid`, or edit that file";
    public static final String REFUSED_USE_NETRC =
            "a request passes secrets to curl only in its URL, headers and body. Use `url_username` and `url_password`, or set Authorization in `headers`";
    public static final String SUPPLIED_DIFF =
            "on demand, with `diff: true`, for up to 102 KiB of text, and not in check mode";
    public static final String SUPPLIED_RC = "if the path is missing or is a directory";

    private SharedNotes() {}
}
