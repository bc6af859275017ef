apiVersion: v2
name: kvcluster
description: Kubernetes operator for kvcluster, a replicated key-value store.
type: application
version: 1.1.0
appVersion: 1.1.0
# The storage pods use a preStop sleep action, which older Kubernetes versions reject.
kubeVersion: ">=1.30.0-0"
keywords: [database, key-value, operator]
