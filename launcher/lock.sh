# shellcheck shell=bash
# Exclusive locks on open files. The kernel releases a lock when the last process that has the file open ends, so a
# killed process leaves no stale lock. macOS has no flock(1), but Perl makes the same system call.

can_lock() { type -P flock >/dev/null || type -P perl >/dev/null; }

# Takes the lock if it is free, and fails otherwise.
try_lock() { # try_lock DESCRIPTOR
  if type -P flock >/dev/null; then
    flock -n "$1"
  else
    perl -MFcntl=:flock -e 'open(my $file, ">&=", shift) or exit 1; flock($file, LOCK_EX | LOCK_NB) or exit 1' "$1"
  fi
}

# Polls instead of blocking, so that the shell still handles signals at once.
wait_for_lock() { # wait_for_lock DESCRIPTOR
  until try_lock "$1"; do sleep 0.2; done
}
