- name: the support bot looks up the order
  as: shop
  chat:
    model: "rotation:support-private-rotation"
    messages: [{ role: user, content: "Where is order 4711?" }]
    tools: [{ type: function, function: { name: get_order, parameters: { type: object } } }]
  expect:
    toolCall: { name: get_order }
    servedBy: [alpha, beta]          # private data never reaches another provider
    maxLatencyMs: 3000

- name: embeddings keep their size
  as: shop
  request: POST /api/u/{{username}}/embeddings
  json: { model: alpha/embed, input: hello }
  expect:
    json: { "length(data[0].embedding)": 768 }

- name: bob cannot read alice's rotations
  as: bob
  request: GET /api/u/alice/rotations
  expect: { status: 4xx }

- name: all nodes list the same models
  as: ops
  request: GET /api/v1/models
  expect: { sameOnAllNodes: "sort(data[].id)" }

- name: "{{model}} answers"
  each: { model: ["autoselect:chat-default", "autoselect:coding-default"] }
  as: shop
  chat: { model: "{{model}}", prompt: smoke }
