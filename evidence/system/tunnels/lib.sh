# shellcheck shell=bash
# Users, servers and checks that the scripts for tunnels share. Source it after lab.sh, and call it in $WORK.

# on HOST ARGUMENT…: replaces this shell with starling on a host, with that host's own profile. Use it with `start`, or in ( ).
on() { STARLING_HOME=$WORK/$1.profile exec ip netns exec "$1" "$STARLING" "${@:2}"; }

# as HOST ARGUMENT…: runs starling on a host, for at most 90 seconds.
as() { STARLING_HOME=$WORK/$1.profile lab_in "$1" timeout 90 "$STARLING" "${@:2}"; }

field() { sed -nE "s/.*\"$1\":\"([^\"]*)\".*/\1/p"; }

# introduce HOST OTHER: makes OTHER a contact of HOST.
introduce() { as "$1" contacts add "$2" "$(as "$2" id --json | field ticket)"; }

# serve_files HOST: serves $WORK/www at port 8000 of the host's loopback, with a file "film" of 20 MB.
serve_files() {
  mkdir -p www
  [[ -e www/film ]] || head -c 20000000 /dev/urandom >www/film
  start "$1.www" ip netns exec "$1" python3 -m http.server --bind 127.0.0.1 --directory www 8000
  wait_until 60 lab_in "$1" curl -sfI http://127.0.0.1:8000/film >/dev/null || abort 'the web server did not start' "$WORK/$1.www"
}

# downloads HOST PORT: whether the film arrives whole through a local port.
downloads() { lab_in "$1" curl -sSf --max-time 90 "http://127.0.0.1:$2/film" | cmp - www/film; }

# two_homes: starts a seed, and creates the hosts desktop and laptop behind NATs, as contacts of each other.
two_homes() {
  lab_public seed 11.0.0.1
  lab_home desktop prc 11.0.1.1
  lab_home laptop prc 11.0.2.1
  start seed on seed seed --listen 11.0.0.1:9001 --all --relay-rate 10MiB
  await_log seed 'send files with'
  { as desktop init 11.0.0.1:9001 && as laptop init 11.0.0.1:9001 && introduce desktop laptop && introduce laptop desktop; } >setup 2>&1 \
    || abort 'the profiles cannot be created' setup
}

# start_sshd HOST [OPTION…]: starts OpenSSH on the host's loopback, for the key in the file user-key.
start_sshd() {
  ssh-keygen -q -t ed25519 -N '' -f host-key && ssh-keygen -q -t ed25519 -N '' -f user-key || abort 'ssh-keygen failed'
  mkdir -p /run/sshd
  start sshd ip netns exec "$1" "$(type -P sshd)" -D -e -f /dev/null -h "$WORK/host-key" -o ListenAddress=127.0.0.1:22 \
    -o "AuthorizedKeysFile=$WORK/user-key.pub" -o StrictModes=no -o PidFile=none "${@:2}"
  await_log sshd 'Server listening'
}

# ssh_through_up HOST: prints an SSH configuration for that key, which reaches the host's contacts.
ssh_through_up() {
  as "$1" contacts ssh 2>/dev/null
  printf '%s\n' "IdentityFile $WORK/user-key" 'BatchMode yes' 'StrictHostKeyChecking no' 'UserKnownHostsFile /dev/null' 'LogLevel error'
}

# shows HOST PATTERN: whether the output of `starling status` on a host matches.
shows() { prints "$2" as "$1" status; }

# seed_sends_less_than BYTES COMMAND…: whether the command succeeds, and its data bypasses the host `seed`.
seed_sends_less_than() {
  local before sent
  before=$(lab_bytes seed tx)
  "${@:2}" || return
  sent=$(($(lab_bytes seed tx) - before))
  echo "The seed has sent $sent bytes."
  ((sent < $1))
}
