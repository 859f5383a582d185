# Joins the cluster bootstrapped by example/config.yaml via gossip. All nodes must share the gossip key.
data-dir: /tmp/mokv-data2
node-name: node2
bind-addr: 127.0.0.1:8411
rpc-port: 8410
start-join-addrs: [127.0.0.1:8401]
bootstrap: false
acl-model-file: $HOME/.mokv/model.conf
acl-policy-file: $HOME/.mokv/policy.csv
server-tls-cert-file: $HOME/.mokv/server.pem
server-tls-key-file: $HOME/.mokv/server-key.pem
server-tls-ca-file: $HOME/.mokv/ca.pem
peer-tls-cert-file: $HOME/.mokv/node2-peer.pem
peer-tls-key-file: $HOME/.mokv/node2-peer-key.pem
peer-tls-ca-file: $HOME/.mokv/ca.pem
gossip-key-file: $HOME/.mokv/gossip.key
metrics-port: 4001
