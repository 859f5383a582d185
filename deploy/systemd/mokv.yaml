# All nodes in a cluster can use this same file. See `man mokv-serve` for the available settings.
data-dir: /var/lib/mokv
cert-dir: /etc/mokv/certs
bind-addr: 0.0.0.0:8401
backup-dir: /var/backups/mokv

# The founding members' host names and gossip addresses. For a single-node cluster, list only that node as a founder.
#founders: [n1, n2, n3]
#start-join-addrs: [n1.lan:8401, n2.lan:8401, n3.lan:8401]

# To let Prometheus scrape metrics from another machine:
#metrics-addr: 0.0.0.0
