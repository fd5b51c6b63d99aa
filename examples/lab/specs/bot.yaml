# yaml-language-server: $schema=../node_modules/aisbf-check/schema/specs.schema.json
# What the bot expects of the cluster. In a lab, the simulated providers give these replies.
defaults: { as: helpbot }
specs:
  - name: the bot knows the return policy
    chat: { model: rotation/support, prompt: "How long can I return a bike?" }
    expect: { content: { contains: 30 days } }

  - name: the bot knows the warranty
    chat: { model: rotation/support, prompt: "How long is the warranty?" }
    expect: { content: { contains: 5 years } }

  - name: the bot looks up an order
    chat:
      model: rotation/support
      prompt: Where is order 4711?
      tools: &tools [{ type: function, function: { name: get_order, parameters: { type: object, properties: { id: { type: string } } } } }]
    expect: { toolCall: { name: get_order, arguments: { id: "4711" } } }

  - name: the bot passes on what it has looked up
    chat:
      model: rotation/support
      tools: *tools
      messages:
        - { role: user, content: "Where is order 4711?" }
        - role: assistant
          tool_calls: [{ id: call_1, type: function, function: { name: get_order, arguments: '{"id":"4711"}' } }]
        - { role: tool, tool_call_id: call_1, content: Order 4711 arrives on Tuesday. }
    expect: { content: { contains: Tuesday } }

  - name: the greeting is streamed
    chat: { model: rotation/smalltalk, prompt: Greet a customer of our bike shop., stream: true }
    expect: { content: { contains: Welcome } }

  - name: the bot says goodbye
    chat: { model: rotation/smalltalk, prompt: "Thanks, that is all." }
    expect: { content: { contains: Goodbye } }

  - name: a ticket is classified as JSON
    chat: { model: rotation/smalltalk, prompt: 'Classify "My parcel is late" as JSON. The topic is billing or shipping.' }
    expect: { contentJson: { topic: shipping } }

  - name: the node is healthy
    as: ops
    request: GET /health
    expect: { json: { status: { oneOf: [ok, degraded] } } }
