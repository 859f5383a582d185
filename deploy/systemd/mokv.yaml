# The same file serves every node of a cluster. `man mokv-serve` explains all keys.
data-dir: /var/lib/mokv
cert-dir: /etc/mokv/certs
bind-addr: 0.0.0.0:8401
backup-dir: /var/backups/mokv

# The host names of the first nodes, and where they find each other. A single node names only itself as founder.
#founders: [n1, n2, n3]
#start-join-addrs: [n1.lan:8401, n2.lan:8401, n3.lan:8401]

# For a Prometheus on another machine:
#metrics-addr: 0.0.0.0
