# shellcheck shell=bash
# Inputs and peers that the IPFS scripts share. Call the functions in $WORK.

. "$ROOT/evidence/interop/kubo/lib.sh"

HELIA=$ROOT/evidence/interop/ipfs/helia.mjs

need_helia() {
  need_npm "${HELIA%/*}"
  use_node 22 "${HELIA%/*}"
}

# make_tree FOLDER: creates files of one and of several blocks, repeated content, and unusual names.
make_tree() {
  mkdir -p "$1/sub/deeper"
  head -c 5000000 /dev/urandom >"$1/film"
  head -c 3000000 /dev/zero >"$1/sub/zeros"
  echo "$1" >"$1/sub/deeper/a b & ü.txt"
  cp "$1/film" "$1/sub/film again"
  : >"$1/empty"
}

# make_sharded FOLDER: creates enough long names that both profiles shard the folder.
make_sharded() {
  mkdir -p "$1"
  python3 -c 'import sys
for n in range(1300): open(f"{sys.argv[1]}/{n:0200}", "w").write(f"{sys.argv[1]} {n}")' "$1"
}

# cid_in LOG: waits until a command has printed a CID as JSON, and prints the first one.
cid_in() { wait_for_match "$WORK/$1" '"cid":"[^"]*"' >/dev/null && sed -nE 's/.*"cid":"([^"]*)".*/\1/p' "$WORK/$1" | head -n 1; }

same_tree() { diff -r --no-dereference "$1" "$2"; }
