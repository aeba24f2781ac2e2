# Reads a kubeconfig file. See KubeconfigServerQuery.java.

# A URL may contain a password, which is left out.
rb_print_kubeconfig_servers() { # path
    [ -f "$1" ] || rb_exit_not_found
    sed -n -e 's#//.*@#//#' -e 's/^ *server: *//p' -- "$1"
}
