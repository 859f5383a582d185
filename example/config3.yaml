# Joins the cluster bootstrapped by example/config.yaml via gossip. All nodes must share the gossip key.
data-dir: /tmp/mokv-data3
node-name: node3
bind-addr: 127.0.0.1:8421
rpc-port: 8420
start-join-addrs: [127.0.0.1:8401]
bootstrap: false
acl-model-file: $HOME/.mokv/model.conf
acl-policy-file: $HOME/.mokv/policy.csv
server-tls-cert-file: $HOME/.mokv/server.pem
server-tls-key-file: $HOME/.mokv/server-key.pem
server-tls-ca-file: $HOME/.mokv/ca.pem
peer-tls-cert-file: $HOME/.mokv/node3-peer.pem
peer-tls-key-file: $HOME/.mokv/node3-peer-key.pem
peer-tls-ca-file: $HOME/.mokv/ca.pem
gossip-key-file: $HOME/.mokv/gossip.key
metrics-port: 4002
