# shellcheck shell=bash
# Provides the foreign programs that a script needs. An installation that fails aborts the script with its error.
# Scripts run side by side, so each installation holds a lock.

# need_debian PACKAGE[:PROGRAM]…
# A package is present if its program (by default, the package's name) is on the PATH or if dpkg has installed it.
# Missing packages are installed when root runs the script with CI=true. Otherwise the script is skipped.
need_debian() { locked "$EVIDENCE_CACHE/debian.lock" provide_debian "$@"; }

provide_debian() {
  local wanted missing=()
  for wanted in "$@"; do
    type -P "${wanted#*:}" >/dev/null && continue
    [[ $(dpkg-query -W -f '${db:Status-Status}' "${wanted%:*}" 2>/dev/null) == installed ]] || missing+=("${wanted%:*}")
  done
  ((${#missing[@]} > 0)) || return 0
  if ! may_install; then
    skip_all "packages are missing; install them with: sudo apt-get install --no-install-recommends ${missing[*]}"
  fi
  echo "Installing ${missing[*]} from Debian."
  apt_install "${missing[@]}" >"$WORK/apt.log" 2>&1 || abort "apt-get cannot install ${missing[*]}" "$WORK/apt.log"
}

may_install() { [[ ${CI:-} == true && $EUID == 0 ]] && type -P apt-get >/dev/null; }

# install_in_ci PACKAGE[:PROGRAM]…: like need_debian, for packages without which the script can still run most of its checks.
install_in_ci() { ! may_install || need_debian "$@"; }

# Installs packages without starting their services: Debian's maintainer scripts obey exit code 101 of policy-rc.d.
apt_install() (
  policy=/usr/sbin/policy-rc.d
  if [[ -e $policy ]]; then
    mv "$policy" "$policy.$$" || exit
    trap 'mv -f "$policy.$$" "$policy"' EXIT
  else
    trap 'rm -f "$policy"' EXIT
  fi
  printf '#!/bin/sh\nexit 101\n' >"$policy" && chmod +x "$policy" || exit
  apt-get update && DEBIAN_FRONTEND=noninteractive apt-get -o DPkg::Lock::Timeout=300 install -y --no-install-recommends "$@"
)

need_node() { need_debian nodejs:node; }

# need_npm FOLDER: installs the packages of FOLDER/package.json, unless they were installed from the same manifest and lock file.
need_npm() { isolated || locked "$EVIDENCE_CACHE/npm.lock" provide_npm "$1"; }

provide_npm() {
  local stamp=$1/node_modules/.installed manifests
  need_node
  manifests=$(cat "$1"/package*.json | cksum)
  [[ -e $stamp && $(<"$stamp") == "$manifests" ]] && return
  need_debian npm
  echo "Installing the npm packages of ${1#"$ROOT"/}." >&2
  # Some versions of `npm ci` reject a lock file that lacks the optional packages of other platforms.
  (cd "$1" && npm install --prefer-offline --no-save --ignore-scripts --no-audit --no-fund --loglevel=error) >"$WORK/npm.log" 2>&1 \
    || abort "npm cannot install the packages of ${1#"$ROOT"/}" "$WORK/npm.log"
  echo "$manifests" >"$stamp"
}

# find_conda PACKAGE[=VERSION] PROGRAM
# Puts the program on the PATH, from conda-forge if necessary. Returns 1 if neither the program nor micromamba is installed.
find_conda() {
  type -P "$2" >/dev/null && return
  locked "$EVIDENCE_CACHE/conda.lock" provide_conda "$1" && PATH=$PATH:$conda_prefix/bin
}

# Sets `conda_prefix` to the folder of the installed package.
provide_conda() {
  conda_prefix=$EVIDENCE_CACHE/conda/${1/=/-}
  [[ ! -e $conda_prefix/.installed ]] || return 0
  type -P micromamba >/dev/null || return 1
  echo "Installing $1 from conda-forge."
  rm -rf "$conda_prefix"
  micromamba create -y -q -p "$conda_prefix" -c conda-forge "$1" >"$WORK/conda.log" 2>&1 \
    || abort "micromamba cannot install $1" "$WORK/conda.log"
  : >"$conda_prefix/.installed"
}

# Exports JDK21_HOME, unless the environment already names a JDK 21.
need_jdk21() {
  if [[ -z ${JDK21_HOME:-} ]]; then
    locked "$EVIDENCE_CACHE/conda.lock" provide_conda openjdk=21 || skip_all 'JDK 21 is missing; set JDK21_HOME, or install micromamba'
    export JDK21_HOME=$conda_prefix/lib/jvm
  fi
  grep -qs '^JAVA_VERSION="21[."]' "$JDK21_HOME/release" || abort "$JDK21_HOME is not a JDK 21; set JDK21_HOME to one"
}

# Exports CHROMIUM, unless the environment already names a browser.
need_chromium() {
  CHROMIUM=${CHROMIUM:-$(type -P chromium chromium-browser google-chrome | sed -n 1p)}
  if [[ -z $CHROMIUM ]]; then
    need_debian chromium
    CHROMIUM=$(type -P chromium)
  fi
  export CHROMIUM
}

# Exports FIREFOX, unless the environment already names a browser.
need_firefox() {
  FIREFOX=${FIREFOX:-$(type -P firefox-esr firefox | sed -n 1p)}
  if [[ -z $FIREFOX ]]; then
    need_debian firefox-esr
    FIREFOX=$(type -P firefox-esr)
  fi
  export FIREFOX
}

# Provides the browser that EVIDENCE_BROWSER selects for the page tests.
need_browser() {
  case ${EVIDENCE_BROWSER:-chromium} in
    chromium) need_chromium ;;
    firefox) need_firefox ;;
    *) abort "EVIDENCE_BROWSER must be chromium or firefox, not $EVIDENCE_BROWSER" ;;
  esac
}

# use_node MAJOR FOLDER: if the installed Node.js is older, puts the one from FOLDER's npm packages first on the PATH.
use_node() {
  local packaged
  (($(node -p 'parseInt(process.versions.node)') < $1)) || return 0
  packaged=$2/node_modules/node-$(node -p 'process.platform + "-" + process.arch')/bin
  [[ -x $packaged/node ]] || skip_all "Node.js $1 is not installed, and npm did not provide it for this platform"
  PATH=$packaged:$PATH
}
