apiVersion: v2
name: bramah
description: A cell of the Bramah lock service that replaces the replicas whose volumes are lost.
type: application
version: 0.8.0
appVersion: "0.8"
kubeVersion: ">=1.28.0-0"
