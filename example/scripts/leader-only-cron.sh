#!/usr/bin/env bash
# Runs a job on only one machine per period. Add it to the crontab on every machine:
#   0 3 * * *  leader-only-cron.sh nightly ./report.sh
# The period is the current minute, unless PERIOD is set.
set -euo pipefail
job=${1:?usage: leader-only-cron.sh JOB COMMAND...}
shift
period=${PERIOD:-$(date -u +%Y-%m-%dT%H:%M)}

# The first machine to create the key runs the job. Clock skew must be less than one period.
claim=0
mokv set "cron/$job/$period" "$(hostname)" --if-absent --ttl 2d -q 2>/dev/null || claim=$?
case $claim in
  0) ;;
  4) exit 0 ;;
  *)
    echo "leader-only-cron: cannot claim the job, exit code $claim" >&2
    exit "$claim"
    ;;
esac
# Wait for the previous period's run, which may still be in progress. The job is terminated if the lock is lost.
exec mokv lock "cron/$job/lock" --wait 1h -- "$@"
