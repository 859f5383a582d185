apiVersion: v2
name: mokv
description: A replicated key-value store
type: application
version: 0.7.0
appVersion: "0.7.0"
kubeVersion: ">=1.27.0-0"
keywords: [key-value, raft, etcd]
