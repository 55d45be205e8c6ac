# shellcheck shell=bash
# Finds a Java that is new enough. A checkout needs a JDK; for an installed copy, a runtime is enough.

readonly JAVA_VERSION_MIN=25

# Accepts the JDK in the given folder if it is usable. Its `release` file gives the version without starting a JVM.
try_jdk() {
  local home=$1 line version=''
  [[ -x $home/bin/java && -r $home/release ]] || return 1
  while IFS= read -r line || [[ -n $line ]]; do
    [[ $line == JAVA_VERSION=* ]] && version=${line#*=}
  done <"$home/release"
  version=${version//[\"$'\r']/}
  local major=${version%%[!0-9]*}
  if [[ -z $installed && ! -x $home/bin/javac ]]; then
    version+=', no compiler'
  elif [[ -n $major ]] && ((10#$major >= JAVA_VERSION_MIN)); then
    jdk=$home jdk_version=$version
    return 0
  fi
  rejected_jdks+=("$home (${version:-unknown version})")
  return 1
}

try_java_on_path() {
  local java link
  hash java 2>/dev/null || return 1
  if ((BASH_VERSINFO[0] >= 4)); then java=${BASH_CMDS[java]}; else java=$(type -P java); fi
  # In the usual Linux location, the JDK is found without starting a process for each symbolic link.
  for link in /usr/lib/jvm/*; do
    if [[ ! -L $link && $java -ef $link/bin/java ]]; then
      try_jdk "$link"
      return
    fi
  done
  while [[ -L $java ]]; do
    link=$(readlink "$java")
    [[ $link == /* ]] && java=$link || java=${java%/*}/$link
  done
  try_jdk "${java%/bin/java}"
}

# Sets `jdk` (its folder), `jdk_version` and `rejected_jdks`, or exits with an error.
find_jdk() {
  local home user=${HOME:-/nonexistent}
  rejected_jdks=()
  [[ -n $installed ]] && try_jdk "$root/runtime" && return
  [[ -n ${JAVA_HOME:-} ]] && try_jdk "${JAVA_HOME%/}" && return
  try_java_on_path && return
  for home in \
    /usr/lib/jvm/* /usr/java/* /usr/local/java/* /opt/* /opt/java/* /opt/jdk/* \
    "$user"/.sdkman/candidates/java/* "$user"/.jdks/* "$user"/.asdf/installs/java/* \
    "$user"/.local/share/mise/installs/java/* \
    /Library/Java/JavaVirtualMachines/*/Contents/Home "$user"/Library/Java/JavaVirtualMachines/*/Contents/Home \
    /opt/homebrew/opt/openjdk*/libexec/openjdk.jdk/Contents/Home /usr/local/opt/openjdk*/libexec/openjdk.jdk/Contents/Home; do
    try_jdk "$home" && return
  done
  fail "Starling needs a JDK $JAVA_VERSION_MIN or newer, and none was found." \
    "JAVA_HOME: ${JAVA_HOME:-not set}" \
    "Found but not usable: ${rejected_jdks[*]-none}" \
    "Install one with your package manager or from https://adoptium.net/temurin/releases/?version=$JAVA_VERSION_MIN." \
    'If it is in an unusual location, set JAVA_HOME to its folder.'
}
