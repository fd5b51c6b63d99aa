# A chat on every node with a user's token notices three of the playbook's failures:
# a node that fails, a node on another database, and a token with the wrong scope.
- name: orders stay with our providers
  as: shop
  chat: { model: "rotation/support", prompt: "Where is order 4711?" }
  expect: { servedBy: [alpha, beta] }
  survives: [provider, node]

# Only a chat that may come from the cache notices a prefix that staging shares.
# Choose a question that staging also gets, and answers differently.
- name: no answer comes from staging
  as: shop
  chat: { model: "rotation/support", prompt: "What are your opening hours?" }
  cache: allow
  expect: { content: { contains: Monday } }
