# shellcheck shell=bash
# Checks the output of dist/release. The caller sets `release` (its folder) and `version`.

same_jars() { # same_jars OTHER_BUILD
  local library other compared=0
  for library in $(published_libraries); do
    # The other build lacks optional libraries, such as the Micrometer binding.
    other=$(find "$1" -path "*/target/$library-$version.jar")
    [[ -n $other ]] || continue
    cmp "$other" "$release/repository/dev/starling/$library/$version/${other##*/}" || return
    compared=$((compared + 1))
  done
  ((compared > 0))
}

bundle_is_valid() {
  local file sum
  unzip -q -d "$WORK/bundle" "$release/starling-$version-bundle.zip" && diff -r "$WORK/bundle" "$release/repository" || return
  gpg --homedir "$WORK" --dearmor <"$release/public-key.asc" >"$WORK/key.gpg" || return
  for file in "$WORK"/bundle/dev/starling/*/*/*; do
    case $file in *.asc | *.md5 | *.sha*) continue ;; esac
    gpgv --keyring "$WORK/key.gpg" "$file.asc" "$file" || return
    for sum in md5 sha1; do
      "${sum}sum" --check <<<"$(<"$file.$sum")  $file" || return
    done
  done
}

has_metadata() { # has_metadata ARTIFACT
  local element
  cp "$release/repository/dev/starling/$1/$version/$1-$version.pom" "$WORK/published.xml" || return
  maven -f "$WORK/published.xml" org.apache.maven.plugins:maven-help-plugin:3.5.1:effective-pom "-Doutput=$WORK/effective.xml" || return
  for element in '<url>https://example.org/?a&amp;b<' '<connection>scm:git:https://example.org/starling.git<' \
    '<email>check@example.org<' '<name>Apache-2.0<'; do
    grep -F "$element" "$WORK/effective.xml" || return
  done
}

one_jar() { copy_sources "$WORK" "$version" evidence/checks/package/app && maven -f "$WORK/evidence/checks/package/app/pom.xml" package; }

echoes() {
  timeout -k 5 120 "$JAVA" -jar "$WORK/evidence/checks/package/app/target/echo.jar" | tee "$WORK/echo"
  [[ $(grep -c ': hello$' "$WORK/echo") == 5 ]]
}

library_checks() {
  check 'a snapshot version is refused' prints 'not a release version' "$ROOT/dist/release" 1.0-SNAPSHOT
  check 'a release is not overwritten' prints 'not an empty folder' "$ROOT/dist/release" "$version" --output "$release"
  check 'the bundle equals the repository, and its signatures and checksums are valid' bundle_is_valid
  check 'the SBOM names the dependencies' grep -q '"pkg:maven/org.bouncycastle/bcprov-jdk18on@' \
    "$release/repository/dev/starling/starling/$version/starling-$version-cyclonedx.json"
  check 'the examples build against the release and run' "$ROOT/examples/run" "$release/repository"
  use_release "$release/repository"
  check 'a library inherits the URL, SCM, developers and licence' has_metadata starling-core
  check 'the BOM has them too' has_metadata starling-bom
  check 'a program that depends on dev.starling:starling becomes one jar' one_jar
  check 'and runs: simulated, and over TCP and WebSocket with Noise and TLS' echoes
}
