apiVersion: v2
name: aisbf-check
description: Nightly synthetic tests and failure diagnosis for a cluster of AISBF nodes, and a gate for each upgrade
type: application
# The chart is released with the packages, and has their version.
version: 0.3.0
# The release of aisbf-check, and the default tag of the image.
appVersion: "0.3.0"
kubeVersion: ">=1.27.0-0"
keywords: [aisbf, monitoring, synthetic-tests]
