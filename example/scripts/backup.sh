#!/usr/bin/env bash
# Saves and verifies a snapshot, then deletes all but the newest snapshots:
#   backup.sh DIRECTORY [HOW-MANY]
# Intended for a machine outside the cluster. For built-in backups, set backup-dir (see docs/running/backups.md).
set -euo pipefail
directory=${1:?usage: backup.sh DIRECTORY [HOW-MANY]}
keep=${2:-7}

mkdir -p "$directory"
name=$(date -u +%Y%m%dT%H%M%S.%NZ)
partial=$directory/.$name.partial
trap 'rm -f "$partial"' EXIT

mokv snapshot save "$partial" -q
mokv snapshot verify "$partial" -q
# Rename last, so that every .snap file has been verified.
mv "$partial" "$directory/$name.snap"

mapfile -t snapshots < <(find "$directory" -maxdepth 1 -name '*.snap' | sort -r)
for old in "${snapshots[@]:keep}"; do rm -- "$old"; done
echo "$directory/$name.snap"
