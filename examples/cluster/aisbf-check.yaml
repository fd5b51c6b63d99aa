# yaml-language-server: $schema=node_modules/aisbf-check/schema/cluster.schema.json
# Where the cluster is. The files in specs/ say what is expected of it.
nodes:
  - { id: aisbf-1, url: "${NODE_1_URL}" }
  - { id: aisbf-2, url: "${NODE_2_URL}" }
  - { id: aisbf-3, url: "${NODE_3_URL}" }
identities:
  # A global token reads health, versions and listings.
  - { id: ops, kind: global, token: "${AISBF_TOKEN_OPS}" }
  # The user of your applications.
  - { username: admin, role: admin, token: "${AISBF_TOKEN_ADMIN}" }
  # A user that exists only for tests, and its dashboard account. Only these two may change anything.
  - { username: probe, harness: true, token: "${AISBF_TOKEN_PROBE}" }
  - { id: probe-dashboard, kind: dashboard, username: probe, password: "${AISBF_PASSWORD_PROBE}" }
mysql: { url: "${AISBF_MYSQL_URL}" }
redis: { url: "${AISBF_REDIS_URL}", cachePrefix: "aisbf:prod:", responsePrefix: "aisbf:prod:response:" }
specs: [specs/]

# The routes that the built-in checks call, so that a finding can name the cause of a failure.
routes:
  - autoselect/chat-default
  - rotation/support-private-rotation
  - autoselect/coding-default
  # A prompt of your own, and a regular expression for the answer.
  # - { id: greeting, model: "autoselect/chat-default", identities: [admin], expect: { prompt: Say hello., content: "[Hh]ello" } }

# What every node must return alike.
consistency:
  - { id: rotations, request: GET /api/rotations, as: ops }

# The same tests through the load balancer.
# entry: { url: "${BALANCER_URL}", upstreamHeader: x-aisbf-upstream }

# Specs that change something do not run in production, which is the default.
# environment: staging
