#!/usr/bin/env bash
# Syncs the keys under a prefix with the files in a directory, then increments the configuration version.
# If a concurrent write causes a conflict, the plan is recomputed and retried.
#   rollout-config.sh DIRECTORY PREFIX
set -euo pipefail
directory=${1:?usage: rollout-config.sh DIRECTORY PREFIX}
prefix=${2:?usage: rollout-config.sh DIRECTORY PREFIX}
attempts=5

changed=0
mokv diff "$directory" --prefix "$prefix" --prune || changed=$?
case $changed in
  0) exit 0 ;;
  4) ;;
  *) exit "$changed" ;;
esac

# Retries a command while it exits with 4, which indicates a conflicting concurrent write.
retry() {
  local code attempt
  for ((attempt = 0; attempt < attempts; attempt++)); do
    code=0
    "$@" || code=$?
    ((code == 4)) || return "$code"
  done
  return 4
}

increment_version() {
  local revision version
  if mokv exists "version/$prefix"; then
    IFS=$'\t' read -r _ revision _ < <(mokv list "version/$prefix" --meta --limit 1)
    version=$(mokv get "version/$prefix" --rev "$revision")
    mokv set "version/$prefix" "$((version + 1))" --if-rev "$revision" -q
  else
    mokv set "version/$prefix" 1 --if-absent -q
  fi
}

retry mokv apply "$directory" --prefix "$prefix" --prune -y -q
retry increment_version
echo "version $(mokv get "version/$prefix")"
