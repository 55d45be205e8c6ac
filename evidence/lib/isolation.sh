# shellcheck shell=bash
# Runs a script in network, mount and PID namespaces of its own.

isolated() { [[ $WORK == "${EVIDENCE_ISOLATED_WORK:-}" ]]; }

# isolate [ADDRESS…]
# Runs the script again from its first line inside new namespaces, and exits with the code of that run; inside, it returns.
# Call it after the build and the installations. The counts of earlier checks carry over; guard those checks with `isolated`.
#
# The only interface inside is loopback, which also gets the given IPv4 addresses. No traffic can leave and no other program
# holds a port, so fixed ports below the ephemeral range (32768 to 60999) are free of races. The kernel ends every process
# inside when the script ends.
isolate() {
  if isolated; then
    read -r checks_passed checks_failed checks_skipped <<<"$EVIDENCE_ISOLATED_COUNTS"
    prepare_namespaces "$@" || abort 'the namespaces cannot be set up'
    return
  fi
  [[ $OSTYPE == linux* ]] || skip_all 'network namespaces need Linux'
  need_debian iproute2:ip util-linux:unshare mount
  local unshare=(unshare --net --mount --pid --fork --kill-child --mount-proc)
  "${unshare[@]}" true 2>/dev/null || unshare+=(--map-root-user)
  "${unshare[@]}" true 2>/dev/null || skip_all 'this user is not permitted to create network namespaces'
  cd "$SCRIPT_DIRECTORY" || exit 2
  # The run is a background job so that this shell can handle signals. Such a job would ignore SIGINT, which some checks send.
  EVIDENCE_ISOLATED_WORK=$WORK EVIDENCE_ISOLATED_COUNTS="$checks_passed $checks_failed $checks_skipped" TMPDIR=$WORK \
    env --default-signal=INT,QUIT "${unshare[@]}" "$BASH" "$SCRIPT" "${SCRIPT_ARGUMENTS[@]}" &
  local inside=$!
  # unshare ignores SIGTERM while it waits for its child.
  # shellcheck disable=SC2064 # the process id is expanded now
  trap "kill -KILL $inside 2>/dev/null; wait 2>/dev/null; rm -rf \"\$WORK\"" EXIT
  wait "$inside"
  local status=$?
  trap 'rm -rf "$WORK"' EXIT
  exit "$status"
}

prepare_namespaces() {
  local address folder
  # These folders get private contents: the names of `ip netns`, shared memory, and the JVMs' files that are named after process ids.
  # On Linux, HotSpot keeps those files in the system's temporary folder, and ignores TMPDIR.
  for folder in /run /dev/shm "$(dirname "$(env -u TMPDIR mktemp -u)")/hsperfdata_$(id -un)"; do
    mkdir -p "$folder" && mount -t tmpfs -o mode=755 tmpfs "$folder" || return
  done
  ip link set lo up || return
  for address in "$@"; do
    ip addr add "$address/32" dev lo || return
  done
  set_tcp_control
}

# set_tcp_control [NAMESPACE]
# Makes the kernel's TCP use CUBIC, as most systems do, or what EVIDENCE_TCP_CONTROL names. BBR is far faster under loss, and would hide
# faults. A namespace may not be permitted to change its default, so this sets it on each route. Call it again after you add one.
set_tcp_control() {
  local control=${EVIDENCE_TCP_CONTROL:-cubic} family route
  [[ $(</proc/sys/net/ipv4/tcp_congestion_control) != "$control" ]] || return 0
  for family in -4 -6; do
    while read -r route; do
      # shellcheck disable=SC2086 # a route consists of several arguments
      ip ${1:+-n "$1"} "$family" route change ${route/ linkdown/} congctl "$control" || return
    done < <(ip ${1:+-n "$1"} "$family" route show table all 2>/dev/null | grep -vE '^(broadcast|multicast|anycast|fe80:|local [0-9a-f]*:)| congctl ')
  done
}
