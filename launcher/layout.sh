# shellcheck shell=bash
# Where the jars and the AOT caches are, in a checkout and in an installed copy. The caller sets `root`.

readonly MAIN_CLASS=dev.starling.cli.Starling

report() { printf 'starling: %s\n' "$1" >&2; }

fail() { # fail PROBLEM [ADVICE…]
  report "$1"
  shift
  (($# == 0)) || printf '  %s\n' "$@" >&2
  exit 1
}

if [[ -e $root/pom.xml ]]; then
  readonly installed='' app=$root/apps/target/starling
else
  readonly installed=yes app=$root
fi
readonly lib=$app/lib
# Maven writes this file last. It contains the ID of the build, and its modification time is the start of the build.
readonly stamp=$app/built

# Folders count as sources, because removing or renaming a file changes only its folder.
build_is_stale() {
  [[ -e $stamp ]] || return 0
  local sources=("$root"/{core,host,apps,dist/library,{protocols,worlds,features,testing,cli,study,launcher}/*}/{pom.xml,src/main})
  [[ -n $(find "$root/pom.xml" "${sources[@]}" -newer "$stamp" -print -quit 2>/dev/null) ]]
}

# Sets `build_id`, `cache_prefix` (the path of an AOT cache without its NAME.aot) and `prelinked` (the folder of the
# prelinked jars, or empty if this build has none yet). A cache fits only one build and one JDK, so its name has both.
locate_caches() {
  local jar checksum='' prelinked_id=''
  build_id='' prelinked=$lib
  if [[ -z $installed ]]; then
    { read -r build_id <"$stamp"; read -r prelinked_id <"$app/prelinked/built"; } 2>/dev/null
    [[ -n $build_id && $prelinked_id == "$build_id" ]] && prelinked=$app/prelinked || prelinked=
    cache_prefix=$app/aot/$build_id-jdk-$jdk_version-
  elif [[ $jdk == "$root/runtime" ]]; then
    # An image with its own runtime ships its caches.
    cache_prefix=$root/aot/
  else
    # The installation folder may be read-only. Two builds may have the same version, so the checksum is part of the ID.
    [[ -r $lib/checksum ]] && read -r -n 12 checksum <"$lib/checksum"
    for jar in "$lib"/starling-apps-*.jar; do
      jar=${jar##*/starling-apps-}
      build_id=${jar%.jar}${checksum:+-$checksum}
    done
    # The XDG specification requires that a relative path, such as an unexpanded ~, is ignored.
    [[ ${XDG_CACHE_HOME:-} == /* ]] && cache_prefix=$XDG_CACHE_HOME || cache_prefix=${HOME:-/nonexistent}/.cache
    cache_prefix+=/starling/$build_id-jdk-$jdk_version-
  fi
}

# Sets `class_path`. Each search for a service or a native library reads the index of every jar, so commands get only the
# jars that they need. Each set extends the one before, because an AOT cache fits any class path that starts with its own.
select_jars() { # select_jars host|standard|cluster|metrics
  # The order of the jars must not depend on the locale. Restoring a locale that is not installed makes bash warn.
  local jar first='' host='' others='' cluster='' metrics='' LC_ALL=C
  for jar in "${prelinked:-$lib}"/*.jar; do
    case ${jar##*/} in
      # Every command loads classes from these two, and the JVM opens all jars that precede them.
      starling-apps-* | starling-commands-*) first+=:$jar ;;
      starling-* | picocli-* | netty-* | bcprov-* | jackson-core-* | qrcodegen-* | tomlj-*) host+=:$jar ;;
      hazelcast-*) cluster=:$jar ;;
      prometheus-*) metrics+=:$jar ;;
      *) others+=:$jar ;;
    esac
  done
  case $1 in
    host) class_path=$first$host ;;
    standard) class_path=$first$host$others ;;
    cluster) class_path=$first$host$others$cluster ;;
    metrics) class_path=$first$host$others$metrics ;;
  esac
  class_path=${class_path#:}
}
