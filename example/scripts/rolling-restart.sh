#!/usr/bin/env bash
# Restarts all nodes in a cluster one at a time, finishing with the leader:
#   rolling-restart.sh ./restart-node
# ./restart-node receives a node name and must return once that node has restarted. For example:
#   ssh "$1" systemctl restart mokv
set -euo pipefail
restart=${1:?usage: rolling-restart.sh COMMAND}

mapfile -t nodes < <(mokv member list -o name)
voters=$(mokv member list -o plain | cut -f2 | grep -cxE 'leader|voter')
leader=$(mokv leader show | cut -f1)

restart_node() {
  # Fails with an explanation if stopping this node would lose quorum.
  mokv node ok-to-stop "$1"
  "$restart" "$1"
  mokv wait --nodes "$voters" --timeout 2m -q
  echo "restarted $1"
}

for node in "${nodes[@]}"; do
  [[ $node == "$leader" ]] || restart_node "$node"
done
if ((${#nodes[@]} > 1)); then mokv leader transfer -q; fi
restart_node "$leader"
