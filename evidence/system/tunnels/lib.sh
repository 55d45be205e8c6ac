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
