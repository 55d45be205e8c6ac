# shellcheck shell=bash
# Chooses the AOT cache, the set of jars and the JVM argument files (launcher/jvm/NAME.args) for each kind of command.

# The JVM maps a whole cache before it starts, so commands share one only where that costs them little.
readonly CACHES='texts short streams files general'

use() { # use CACHE|none JARS ARGUMENT_FILE…
  cache=$1 jars=$2
  shift 2
  argument_files=$*
}

# Guesses from the profile's files whether 'starling up' runs. A wrong guess costs only time.
up_may_run() {
  local data=${XDG_DATA_HOME:-${HOME:-}/.local/share}/starling socket
  [[ $OSTYPE != darwin* || -n ${XDG_DATA_HOME:-} ]] || data="${HOME:-}/Library/Application Support/Starling"
  data=${STARLING_HOME:-$data}
  [[ -e $data/running.d/up.lock ]] || return 1
  for socket in "$data"/running.d/*.sock; do
    [[ -S $socket ]] && return
  done
  return 1
}

# Only Linux lists the processor's features in a file.
lacks_sha_instructions() { [[ -r /proc/cpuinfo && ! $(</proc/cpuinfo) =~ \ (sha_ni|sha1) ]]; }

select_profile() { # select_profile ARGUMENT…
  local arguments=" $* "
  # The command is the first argument that is not an option. Of the global options, only --color and --config take a value.
  while [[ ${1:-} == -* ]]; do
    [[ $1 == --color || $1 == --config ]] && shift
    shift
  done
  case "${1:-}$arguments" in
    ' '* | 'help '* | 'inspect '* | 'key '* | 'id '* | 'contacts '* | 'rooms '* | 'groups '* | 'config '* | 'completion '* | *' --help '*) use texts standard short instant ;;
    'ping '* | 'identify '*)
      case $arguments in
        # The cache `short` does not contain TLS over TCP or the WebSocket transport.
        *' --security tls '* | *'/ws'*) use streams standard short dial native-curves ;;
        *) use short host short instant dial jdk-sockets ;;
      esac
      ;;
    'host '*' --perf '* | 'host '*' --echo '*) use streams standard server streams ciphers native-curves ;;
    'host '*) use none standard server streams ciphers native-curves host ;;
    'perf '* | 'call '*) use streams standard streams ciphers dial native-curves ;;
    'expose '*' --save '* | 'forward '*' --save '*) use texts standard short instant ;;
    'expose '*) use streams standard server streams tunnel ciphers native-curves ;;
    'up '*)
      # The JVM keeps the index of every jar in memory, so the class path has only those of a host.
      use none host server host streams tunnel ciphers up
      # glibc otherwise gives each thread an arena, and each arena keeps its own free pages.
      export MALLOC_ARENA_MAX=${MALLOC_ARENA_MAX:-2}
      ;;
    'forward '*)
      # Through 'starling up', the command needs neither Netty nor ciphers. It keeps the optimizing compiler in case 'up' has ended.
      if up_may_run; then
        use texts standard server streams tunnel ciphers instant
      else
        use streams standard server streams tunnel ciphers dial native-curves
      fi
      ;;
    'send '* | 'get '* | 'receive '*)
      use short host instant streams ciphers
      [[ $1 != send ]] && argument_files+=' dial'
      case "$1$arguments" in
        *' --text'*) ;;
        # Between two NATs, the file travels on a libp2p stream.
        *' --bootstrap'*) argument_files+=' bulk' ;;
        'send '*' --to'* | 'send '*' --page'*) argument_files+=' bulk jdk-sockets transfer' ;;
        *) argument_files+=' bulk jdk-sockets transfer late-optimization single-transfer' ;;
      esac
      ;;
    'torrent '*' get '*)
      use files host streams ciphers late-optimization torrent dial
      if lacks_sha_instructions; then
        jars=standard argument_files+=' native-sha1'
      fi
      ;;
    'torrent '*) use files host streams ciphers late-optimization torrent ;;
    'ipfs '*' --only-hash '*) use files host streams ciphers late-optimization ipfs ;;
    'ipfs '*' gateway '*) use files host server streams ciphers ipfs dial bulk ;;
    'ipfs '*) use files host server streams ciphers late-optimization ipfs dial bulk ;;
    'testbed '*) use general standard testbed ;;
    'simulate '* | 'lab '*) use general cluster simulation ;;
    'seed '*) use general metrics server seed ciphers native-curves ;;
    'subscribe '* | 'tracker '*) use general standard server native-curves ;;
    'chat '*) use general standard server chat ciphers native-curves ;;
    'topic '* | 'provide '*) use general standard server ciphers native-curves ;;
    'cursors '*) use general standard short server cursors native-curves ;;
    'interop '* | 'bench '*) use general standard benchmark native-curves ;;
    # DeclarationsTest requires a pattern for every command, so that none lacks the optimizing compiler by omission.
    'init '* | 'pair '* | 'fleet '* | 'space '* | 'status '* | 'service '* | 'publish '*) use general standard short native-curves ;;
    'netcheck '* | 'find '* | 'name '* | 'compute '* | 'volunteer '* | 'gnutella '* | 'napster '*) use general standard short native-curves ;;
    *) use general standard short native-curves ;;
  esac
}

# Chooses the same for the run that trains a cache (dev.starling.cli.Training).
select_training() { # select_training CACHE
  case $1 in
    texts) use texts standard no-profiles ;;
    short) use short host no-profiles dial jdk-sockets bulk transfer ;;
    streams) use streams standard late-optimization ciphers dial bulk ;;
    files) use files host late-optimization ciphers dial bulk ;;
    general) use general standard ;;
    *) return 1 ;;
  esac
}
