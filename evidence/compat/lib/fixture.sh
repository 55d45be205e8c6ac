# shellcheck shell=bash
# The start of every script in stored/. The script defines two functions, and calls `write_or_read "$@"`:
#
#   write_fixture   has the program store something in the current folder, under fixture/
#   read_fixture    finds a copy in fixture/, and shows that the program reads all of it

. "$(dirname -- "${BASH_SOURCE[0]}")/probe.sh"

LISTING_SUFFIX=-stored

# Packets, records and addresses expire. The programs that write them run on 2026-01-01, and those that read them ten minutes later.
FIXTURE_DATE_S=1767225600

use_fixture_clock() {
  [[ -e $TOOLS/clock.so ]] || cc -Wall -Werror -shared -fPIC -o "$TOOLS/clock.so" "$COMPAT/src/clock.c" -ldl
  export CLOCK_SHIFT_S=$((fixture_clock_s - $(date +%s))) LD_PRELOAD=$TOOLS/clock.so
}

# write_or_read write|read FOLDER
write_or_read() {
  case $1 in
    write)
      fixture_clock_s=$FIXTURE_DATE_S
      mkdir fixture
      write_fixture
      [[ -z $(ls -A fixture) ]] || save_fixture "$2"
      ;;
    read)
      fixture_clock_s=$((FIXTURE_DATE_S + 600))
      restore_fixture "$2"
      read_fixture
      ;;
    *) usage ;;
  esac
}

# Lock files name the process and the machine that held them, and up.inbox names the disk of the inbox. Git keeps no empty folders.
save_fixture() {
  find fixture \( -name lock -o -name '*.lock' -o -name up.inbox -o -type s \) -delete
  find fixture -type d -empty -delete
  find fixture -type f -size +64k -exec gzip -9n {} +
  cp -R fixture "$1"
}

# Git keeps neither modification times nor private modes, and Starling refuses a secret key that others can read.
restore_fixture() {
  cp -R "$1" fixture
  find fixture -name '*.gz' -exec gunzip {} +
  chmod -R go-rwx fixture
}

# keep_only_identity STATE_FOLDER
keep_only_identity() { find "$1" -mindepth 1 ! -name identity -delete; }

# size_at_least FILE BYTES
size_at_least() { [[ -e $1 ]] && (($(wc -c <"$1") >= $2)); }

# sample_data PIECES PIECE_BYTES: prints data that compresses well, and in which all pieces differ.
sample_data() {
  local piece
  for ((piece = 0; piece < $1; piece++)); do
    head -c "$2" < <(yes "piece $piece" || true)
  done
}

# pieces_in RECORD: counts the pieces in a NAME.part.has file, which has a 32-byte header and 4 bytes for each piece.
pieces_in() { echo $((($(wc -c <"$1") - 32) / 4)); }
