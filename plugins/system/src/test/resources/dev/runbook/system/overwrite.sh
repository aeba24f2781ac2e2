# shellcheck shell=sh
overwrite_file() {
    printf %s "$2" >"$1"
}
