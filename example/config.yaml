# Uses the same setting names as mökv (the Go project). To validate this file, run
# `mokv serve --check-config --config-file example/config.yaml`.
# Create certificates with `mokv cert init` and `mokv cert peer node1`, or run example/start_nodes.sh, which creates
# them and starts three nodes.
data-dir: /tmp/mokv-data
node-name: node1
bind-addr: 127.0.0.1:8401
rpc-port: 8400
# In a container, set bind-addr to 0.0.0.0:8401 and advertise externally reachable addresses (host or host:port):
# advertise-addr: n1.lan
# advertise-client-addr: kv.example.com:18400
start-join-addrs: []
bootstrap: true
acl-model-file: $HOME/.mokv/model.conf
acl-policy-file: $HOME/.mokv/policy.csv
server-tls-cert-file: $HOME/.mokv/server.pem
server-tls-key-file: $HOME/.mokv/server-key.pem
server-tls-ca-file: $HOME/.mokv/ca.pem
peer-tls-cert-file: $HOME/.mokv/node1-peer.pem
peer-tls-key-file: $HOME/.mokv/node1-peer-key.pem
peer-tls-ca-file: $HOME/.mokv/ca.pem
gossip-key-file: $HOME/.mokv/gossip.key
metrics-port: 4000
