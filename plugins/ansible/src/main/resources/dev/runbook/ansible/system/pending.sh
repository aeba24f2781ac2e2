# shellcheck shell=sh
# Prints the parameters in the file $1 whose values differ from those of the kernel, apart from the parameter $2.
sed -nE 's,^[[:space:]]*-?([[:alnum:]][^=[:space:]]*)[[:space:]]*=[[:space:]]*,\1 ,p' "$1" | while read -r name value; do
    current=$(cat "/proc/sys/$(printf %s "$name" | tr . /)" 2>/dev/null) || continue
    [ "$name" = "$2" ] || [ "$(printf %s "$current" | tr -d ' \t')" = "$(printf %s "$value" | tr -d ' \t')" ] || echo "$name"
done
