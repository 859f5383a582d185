#!/usr/bin/env bash
# Copies the keys under a prefix, with their TTLs, from one cluster to another and verifies the result.
# FROM and TO are contexts created with 'mokv context add'.
#   migrate-keys.sh FROM TO PREFIX
set -euo pipefail
from=${1:?usage: migrate-keys.sh FROM TO PREFIX}
to=${2:?usage: migrate-keys.sh FROM TO PREFIX}
prefix=${3:?usage: migrate-keys.sh FROM TO PREFIX}

file=$(mktemp --suffix .ndjson)
trap 'rm -f "$file"' EXIT

mokv -c "$from" export "$prefix" -q >"$file"
# The dry run rejects an invalid file before anything is written. --if-absent preserves existing keys in the target.
mokv -c "$to" import "$file" --if-absent --dry-run
mokv -c "$to" import "$file" --if-absent
# Lists any keys that already existed in the target with different values, and exits with 4 if there are any.
mokv -c "$to" diff "$file" -q
