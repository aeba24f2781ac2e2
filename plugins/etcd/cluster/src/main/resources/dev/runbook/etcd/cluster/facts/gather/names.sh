# Resolves host names with the resolver of the host (NameLookupQuery.java).

# Prints "NAME ADDRESS..." for each name, without an address if the name does not resolve. The lookups run concurrently,
# because each one waits for its timeout while the name server is down.
rb_resolve_names() { # name...
    local peer_name
    rb_has_command getent || rb_exit_not_found
    (
        for peer_name; do
            printf '%s %s\n' "$peer_name" \
                "$(timeout 8 getent -- ahosts "$peer_name" | cut -d ' ' -f 1 | sort -u | tr '\n' ' ')" &
        done
        wait
    )
}
