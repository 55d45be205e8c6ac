# shellcheck shell=bash
# Provides the foreign jars that the command line does not ship. A LIBRARY is GROUP:ARTIFACT:VERSION[:jar:CLASSIFIER].

pom_version() { sed -n "s|.*<$1.version>\(.*\)</.*|\1|p" "$ROOT/pom.xml"; }

JUNIT=org.junit.platform:junit-platform-console-standalone:$(pom_version junit)
MICROMETER=io.micrometer:micrometer-core:$(pom_version micrometer)

# library LIBRARY: prints the path of the jar in Maven's default local repository if it is there, and otherwise in the cache.
library() {
  local group artifact version classifier file installed
  IFS=: read -r group artifact version _ classifier <<<"$1"
  file=$artifact-$version${classifier:+-$classifier}.jar
  installed=$HOME/.m2/repository/${group//.//}/$artifact/$version/$file
  if [[ -e $installed ]]; then echo "$installed"; else echo "$CACHE/$file"; fi
}

# need_libraries LIBRARY…: downloads those that are missing. Maven runs in an empty folder, without a project.
need_libraries() { locked "$CACHE/download.lock" download_libraries "$@"; }

download_libraries() {
  local wanted folder
  for wanted in "$@"; do
    [[ ! -e $(library "$wanted") ]] || continue
    mkdir -p "$CACHE" && folder=$(mktemp -d "$CACHE/download.XXXXXX") || abort "$CACHE cannot be written"
    ROOT=$folder maven org.apache.maven.plugins:maven-dependency-plugin:3.8.1:copy "-Dartifact=$wanted" "-DoutputDirectory=$folder" &&
      mv "$folder"/*.jar "$CACHE"
    rm -rf "$folder"
    [[ -e $(library "$wanted") ]] || abort "$wanted cannot be downloaded"
  done
}
