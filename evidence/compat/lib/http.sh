# shellcheck shell=bash
# The start of every script that lists HTTP routes: the status, the media type and the JSON fields of each response.

. "$(dirname -- "${BASH_SOURCE[0]}")/probe.sh"

# open_page NAME: waits for the `page` event of a background command. The following requests go to that page.
open_page() {
  local url
  url=$(event "$1" page | jq -r .url)
  [[ $url =~ ^http://[^/]+:([0-9]+)/ ]]
  page=$1 origin=http://127.0.0.1:${BASH_REMATCH[1]} headers=()
  [[ $url != *'#token='* ]] || headers=(-H "X-Starling-Token: ${url##*#token=}")
}

# route METHOD PATH [BODY]: leaves the response in the file `body`. LABEL replaces a path that differs between runs.
# With FIELDS=no, only the status and the media type are noted.
route() {
  local subject="$page $1 ${LABEL:-$2}${3:+ $3}" data=() status type
  (($# < 3)) || data=(-H "Origin: $origin" -H 'Content-Type: application/json' --data-binary "$3")
  read -r status type < <(curl -sS --noproxy '*' -m 60 -X "$1" "${headers[@]}" "${data[@]}" -o body -w '%{http_code} %{content_type}\n' "$origin$2")
  # A route that a release does not have is not part of its listing.
  [[ $status != 404 ]] || return 0
  echo "$subject: status=$status type=${type%%;*}" >>"$OBSERVED/routes.txt"
  [[ $type != application/json* || ${FIELDS:-} == no ]] || json_facts "$subject" <body >>"$OBSERVED/routes.txt"
}

# first_event PATH: notes the fields of the first server-sent event. Its arrays may be empty, so their elements are left out.
first_event() {
  start events.sse curl -sSN --noproxy '*' -m 60 "${headers[@]}" "$origin$1"
  local reader=$!
  wait_until 60 awk 'data && /^\r?$/ { complete = 1 } /^data/ { data = 1 } END { exit !complete }' events.sse
  kill "$reader"
  sed -n '/^data/ { s/^data: *//p; q; }' events.sse | json_facts "$page GET $1" | grep -vF '[]' >>"$OBSERVED/routes.txt"
}
