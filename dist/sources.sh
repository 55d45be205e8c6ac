# shellcheck shell=bash
# Copies sources and gives the copy its version and group id, so that a release never changes the checkout. The caller sets ROOT.

# The group id of the copy, which `dist/release --group` sets.
RELEASE_GROUP=dev.starling

# copy_sources FOLDER VERSION [PATH…]: copies the files that Git does not ignore, by default those of the whole checkout.
copy_sources() {
  local current file
  current=$(sed -n 's|^  <version>\(.*\)</version>$|\1|p' "$ROOT/pom.xml")
  git -C "$ROOT" rev-parse --git-dir >/dev/null && mkdir -p "$1" || return
  git -C "$ROOT" ls-files -z --cached --others --exclude-standard -- "${@:3}" | while IFS= read -r -d '' file; do
    # The index still lists a file that was deleted but not staged.
    [[ ! -e $ROOT/$file ]] || printf '%s\0' "$file"
  done | tar -C "$ROOT" --null -cf - -T - | tar -C "$1" -xf -
  [[ ${PIPESTATUS[*]} == '0 0 0 0' ]] || return
  # The sed of macOS edits in place only with a suffix.
  find "$1" -name pom.xml -exec sed -i.before -e "s|>${current//./\\.}<|>$2<|" -e "s|<groupId>dev\.starling<|<groupId>$RELEASE_GROUP<|" \
    -e "s|localRepository}/dev/starling/|localRepository}/${RELEASE_GROUP//.//}/|" {} + \
    && find "$1" -name pom.xml.before -delete
}

# Prints the artifact IDs of the published libraries, which are those that the BOM manages.
published_libraries() {
  sed -n '/<dependencyManagement>/,/<\/dependencyManagement>/s|.*<artifactId>\(.*\)</artifactId>|\1|p' "$ROOT/dist/bom/pom.xml"
}

is_release_version() { [[ $1 =~ ^[0-9]+(\.[0-9]+)*(-[0-9A-Za-z]+([.-][0-9A-Za-z]+)*)?$ ]] && ! grep -qi 'snapshot$' <<<"$1"; }
