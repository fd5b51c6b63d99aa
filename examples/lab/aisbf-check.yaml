# yaml-language-server: $schema=node_modules/aisbf-check/schema/cluster.schema.json
# The team's real cluster. A lab takes the names from this file, but reads no variable and contacts no address.
name: bikeshop
entry: { url: "https://ai.bikeshop.example" }
nodes:
  - { id: eu-1, url: "https://eu-1.bikeshop.example" }
  - { id: eu-2, url: "https://eu-2.bikeshop.example" }
  - { id: eu-3, url: "https://eu-3.bikeshop.example" }
identities:
  - { id: ops, kind: global, token: "${OPS_TOKEN}" }
  - { username: helpbot, role: admin, token: "${HELPBOT_TOKEN}" }
redis: { url: "${REDIS_URL}", cachePrefix: "shop:prod:", responsePrefix: "shop:prod:response:" }
# Staging uses the same Redis. Only a chat through staging shows whether it writes under production's prefix.
neighbours:
  - name: staging
    cachePrefix: "shop:staging:"
    responsePrefix: "shop:staging:response:"
    probe:
      url: "https://staging.bikeshop.example"
      identity: { id: staging-ops, kind: global, token: "${STAGING_TOKEN}" }
      model: northwind/nw-small
routes: [rotation/support, rotation/smalltalk]
specs: [specs/]
require: [specs]
# A run may send chats, and changes nothing.
allow: [spends]
