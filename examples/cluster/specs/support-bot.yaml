# yaml-language-server: $schema=../node_modules/aisbf-check/schema/specs.schema.json
# What one application expects of the cluster.
defaults: { as: admin, tags: [support-bot] }
specs:
  - name: the bot looks up the order
    chat:
      model: autoselect/coding-default
      prompt: Where is order 4711?
      tools: [{ type: function, function: { name: get_order, parameters: { type: object } } }]
      tool_choice: required
    expect:
      toolCall: { name: get_order }

  - name: the bot classifies a ticket as JSON
    chat:
      model: autoselect/chat-default
      prompt: 'Classify "My parcel is late" as JSON, like {"topic": "billing"}. Topics: billing, shipping.'
    passes: 2 of 3
    expect:
      contentSchema: { type: object, required: [topic], properties: { topic: { enum: [billing, shipping] } } }

  - name: the answer begins to stream within 3 s
    chat: { model: beta/chat-model, prompt: Greet the customer., stream: true }
    expect: { maxFirstTokenMs: 3000, content: { length: { min: 1 } } }

  - name: private data stays with our own providers
    chat: { model: "rotation/support-private-rotation", prompt: Summarize the last call. }
    expect: { servedBy: [alpha, beta] }

  - name: an ordinary user cannot call the private route
    as: probe
    chat: { model: "rotation/support-private-rotation", prompt: Summarize the last call. }
    expect: { refused: true }

  # The reload of 0.99.87 works, and returns 500.
  - name: a rotation saved on one node is listed by all others
    as: probe-dashboard
    on: nodes
    steps:
      - request: POST /dashboard/api/rotation
        json: { rotation_id: "canary-{{unique}}", config: { model_name: canary, providers: [] } }
      - on: others
        request: POST /dashboard/user/reload-config
        expect: { status: [200, 500] }
      - on: others
        as: probe
        request: GET /api/u/{{username}}/models
        within: 2s
        expect: { json: { "data[].id": { contains: "rotation/canary-{{unique}}" } } }
    cleanup:
      - request: DELETE /dashboard/api/rotation/canary-{{unique}}
