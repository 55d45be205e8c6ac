# shellcheck shell=bash
# Recognizes scenario files and fixtures that repeat those of another release.

# scenario_key FILE: prints a checksum of the scenario without its comments and without the text of its captions.
scenario_key() {
  awk '
    /^ *(#|$)/ { next }
    { indent = match($0, /[^ ]/) }
    caption && indent > caption { next }
    { caption = 0 }
    /^ *(about|say|see|press):/ { caption = indent; sub(/:.*/, "") }
    { print }' "$1" | cksum
}

# distinct_scenarios FILE…: prints each file whose key no earlier one has.
distinct_scenarios() {
  local file
  for file in "$@"; do
    printf '%s\t%s\n' "$(scenario_key "$file")" "$file"
  done | awk -F '\t' '!seen[$1]++ { print $2 }'
}

# fixture_format FOLDER: prints the names of the files without ids and numbers, each with its version header if it has one.
fixture_format() {
  local file
  find "$1" -type f -printf '%P\n' | while IFS= read -r file; do
    echo "$(sed -E 's/[0-9A-Za-z]{16,}|[0-9]+/N/g' <<<"$file") $(head -n 1 "$1/$file" | LC_ALL=C grep -aoE '^starling[ a-z-]+[0-9]+')"
  done | LC_ALL=C sort -u
}

# fixtures newest|repeated: prints RELEASE/stored/NAME for the newest fixture of each format, or for all others.
fixtures() {
  local release folder
  for release in $(releases | tac); do
    for folder in "$COMPAT/releases/$release"/stored/*; do
      [[ ! -d $folder ]] || echo "${folder#"$COMPAT"/releases/} ${folder##*/} $(fixture_format "$folder" | cksum)"
    done
  done | awk -v wanted="$1" '(seen[$2, $3]++ ? "repeated" : "newest") == wanted { print $1 }'
}
