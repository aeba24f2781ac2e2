package dev.runbook.cli;

/**
 * A change that a running service does not notice.
 *
 * @param file the path that a rejected plan must name
 * @param script the change, which may call the functions of {@link #FUNCTIONS}
 */
record SpoiledFile(String title, String file, String script) {
    /** Shell functions that sign with the CA whose certificate and key are in $ca.crt and $ca.key. */
    static final String FUNCTIONS = """
        set -eu
        own="IP:$(hostname -i | cut -d' ' -f1),IP:127.0.0.1"
        both=serverAuth,clientAuth
        # Signs the key NAME.key into NAME.crt.
        issue() { # name usages alternative-names [option of openssl x509]...
            issued=$1
            printf 'extendedKeyUsage=%s\\nsubjectAltName=%s\\n' "$2" "$3" >/run/extensions
            shift 3
            openssl req -new -key "$issued.key" -subj "/CN=$(hostname)" |
                openssl x509 -req -CA "$ca.crt" -CAkey "$ca.key" -set_serial "$(date +%s%N)" -days 400 \\
                    -extfile /run/extensions "$@" >/run/issued
            cat /run/issued >"$issued.crt"
        }
        new_key() { openssl ecparam -name prime256v1 -genkey -noout; }
        use_other_ca() {
            ca=/run/other
            new_key >$ca.key
            openssl req -x509 -key $ca.key -subj /CN=other -days 400 -out $ca.crt
        }
        print_crl() { # [revoked certificate]
            : >/run/index
            printf '[ca]\\ndefault_ca=own\\n[own]\\ndatabase=/run/index\\ndefault_md=sha256\\n' >/run/ca.conf
            signer="openssl ca -config /run/ca.conf -cert $ca.crt -keyfile $ca.key"
            [ $# = 0 ] || $signer -revoke "$1" >&2
            $signer -gencrl -crldays 9
        }
        """;

    @Override
    public String toString() {
        return title;
    }
}
