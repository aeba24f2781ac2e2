# Looks up the owner or group of a file step while planning, in the same way as the action will.
system_print_account_id() { # passwd|group name
    rb_print_account_id "$1" "$2"
}
