# The lab contacts none of these addresses and reads none of these variables.
name: shop
release: 0.99.87
entry: { url: "https://ai.example.com" }
nodes:
  - { id: n1, url: "http://n1.example.com:17765" }
  - { id: n2, url: "http://n2.example.com:17765" }
identities:
  - { id: ops, kind: global, token: "${OPS_TOKEN}" }
  - { id: shop, kind: user, username: shop, role: admin, token: "${SHOP_TOKEN}" }
routes:
  - { id: support, model: "rotation/support", identities: [shop], survives: [provider, node] }
  - { id: chat-default, model: "autoselect/chat-default", identities: [ops], survives: [node] }
specs: [specs/]
