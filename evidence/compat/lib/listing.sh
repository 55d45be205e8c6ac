# shellcheck shell=bash
# Compares listings. Each line of a listing is `SUBJECT: FACT FACT…`, and every fact of a release must still hold today.

# Prints one sorted line for each fact. A JSON field is written `.PATH=TYPE`, which implies `.PATH`, the form for a null value.
split_facts() {
  awk -F ': ' '{
    count = split($2, facts, " ")
    for (i = 1; i <= count; i++) {
      print $1 ": " facts[i]
      if (facts[i] ~ /^\./ && sub(/=.*/, "", facts[i])) print $1 ": " facts[i]
    }
  }' "$1" | LC_ALL=C sort -u
}

# Prints one line for each subject, without implied facts.
join_facts() {
  split_facts "$1" | awk -F ': ' '
    { subjects[NR] = $1; facts[NR] = $2; if ($2 ~ /^\./ && sub(/=[a-z]+$/, "")) implied[$0] }
    END {
      for (i = 1; i <= NR; i++) {
        if (subjects[i] != subjects[i - 1]) printf "%s%s:", i == 1 ? "" : "\n", subjects[i]
        if (!((subjects[i] ": " facts[i]) in implied)) printf " %s", facts[i]
      }
      print ""
    }'
}

# missing_facts RELEASE_LISTING TODAYS_LISTING
missing_facts() {
  [[ -s $1 && -s $2 ]] || { echo "A listing is missing or empty: $1 or $2" >&2 && return 1; }
  LC_ALL=C comm -23 <(split_facts "$1") <(split_facts "$2")
}

# only_accepted ACCEPTED_FILE COMMAND…
# The command prints incompatible changes. Succeeds if it succeeds and the file, which need not exist, has a line for each change.
only_accepted() {
  local accepted=$1 changes
  changes=$("${@:2}") || return
  [[ -e $accepted ]] || accepted=/dev/null
  ! printf '%s' "$changes" | grep -vxFf <(cat "$accepted" && echo '# end')
}
