# Prints the time at which a path was created, in seconds since 1970, or 0 if it is not known (BirthTimeQuery.java).
rb_read_birth_time() { # path
    stat -L -c %W -- "$1" 2>/dev/null || echo 0
}
