# shellcheck shell=bash
# Makes the profiles of contacts.sh, and a third one, the members of a fleet. It follows probe.sh.

. "$COMPAT/lib/contacts.sh"

phone() { STARLING=${LAPTOP:-$STARLING} STARLING_HOME=$PROFILES/phone "$@"; }

create_fleet() {
  desktop starling init "$SEED" --timeout 60s
  desktop json 'fleet create' fleet create desktop
}

# join_fleet laptop|phone [NAME]
join_fleet() {
  "$1" starling init "$SEED" --timeout 60s
  desktop serve 'fleet add' fleet add "${2:-$1}"
  "$1" json 'fleet join' fleet join "$(event 'fleet add' code | jq -r .code)"
  event 'fleet add' added
  await_exit 'fleet add'
}

# Saves a tunnel from the laptop's TUNNEL_PORT to the desktop's ECHO_PORT, which only the fleet's list permits.
save_fleet_tunnel() {
  desktop json 'expose --save' expose "$ECHO_PORT" --name echo --allow "${1:-fleet:all}" --save
  laptop json 'forward --save' forward desktop echo --local "$TUNNEL_PORT" --save
}

# knows PROFILE NAMES: whether these are the profile's contacts, in alphabetical order.
knows() { expect "$("$1" starling contacts list --json | jq -r '.name // empty' | sort | paste -sd ' ')" "$2"; }
