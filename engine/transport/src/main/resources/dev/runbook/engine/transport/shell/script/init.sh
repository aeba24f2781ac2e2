# Initializes the shell. This script is sent once, after the functions and the settings.
# Globals: rb_attempt rb_datasync rb_edited_sum rb_expected_sum rb_field rb_follows_links rb_has_changed rb_if_exists
#   rb_is_concealed rb_is_tree_member rb_label_request rb_lock rb_no_copy rb_no_label rb_number rb_ok_codes rb_own_mount
#   rb_pending rb_pipes_here_documents rb_positioned_run rb_request rb_resets_signals rb_run rb_run_id rb_secrecy rb_shared_root
#   rb_system_root rb_terminal rb_uid rb_umask rb_user rb_validator rb_work_path

# The umask with which the shell started. The shell itself uses 077, but the files of the user get this one.
rb_umask=${rb_umask:-0022}
rb_run=
rb_run_id=-
rb_number=-
# Read the same user ID that `id` reports, without starting a process.
while read -r rb_field _ rb_uid _; do [ "$rb_field" != Uid: ] || break; done </proc/self/status
rb_positioned_run=
rb_pending=
rb_attempt=0
rb_request=0
rb_ok_codes=
rb_if_exists=replace
rb_validator=
rb_is_concealed=
rb_edited_sum=
rb_expected_sum=
rb_work_path=
rb_secrecy=public
rb_is_tree_member=
rb_follows_links=
rb_user=
rb_label_request=
# Given the name of a descriptor, cp 9.7 takes the label of the process for that of the file. SELinux denies that label,
# and cp reports no error.
rb_no_label=
if rb_has_selinux; then rb_no_label=--no-preserve=context; fi
rb_has_changed=
rb_own_mount=
rb_terminal=
if { command : </dev/tty; } 2>/dev/null; then rb_terminal=yes; fi
PATH=$PATH:/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin:/opt/bin
export PATH
rb_shared_root=
rb_system_root=$rb_root
[ "$rb_uid" = 0 ] || rb_choose_user_root
rb_lock=$rb_root/$rb_lock_name
rb_no_copy=unknown
rb_resets_signals=unknown
rb_datasync=
case $(exec sync --version 2>/dev/null) in *uutils*) rb_datasync=-d ;; esac
rb_pipes_here_documents=
{ [ ! -p /proc/self/fd/0 ] || rb_pipes_here_documents=yes; } 2>/dev/null <<END || :
probe
END
