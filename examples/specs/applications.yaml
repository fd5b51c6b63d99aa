# What chat applications depend on. Delete the specs that yours do not need; providers of the type ollama get no tools and no streams.
# Cost, for each route on each node and on the balancer: 8 chats with about 6,000 prompt tokens (4,500 of them in the long prompt)
# and at most 400 completion tokens. A model that reasons first needs a higher max_tokens.

# 150 words, each of which is at least one token.
x-words: &words >-
  the old dog and the red cat ran all day the old dog and the red cat ran all day the old dog and the red cat ran all day
  the old dog and the red cat ran all day the old dog and the red cat ran all day the old dog and the red cat ran all day
  the old dog and the red cat ran all day the old dog and the red cat ran all day the old dog and the red cat ran all day
  the old dog and the red cat ran all day the old dog and the red cat ran all day the old dog and the red cat ran all day
  the old dog and the red cat ran all day the old dog and the red cat ran all day the old dog and the red cat ran all day

x-routes: &routes
  - { route: "autoselect/chat-default", caller: "ops", words: *words }

# A text has arrived if the provider counted its tokens, or if the model repeats the code word in it. So a small model passes too.
x-arrived: &arrived
  json: { "usage.prompt_tokens > `300` && 'juniper' || choices[0].message.content": { matches: "[Jj]uniper" } }

x-tools: &tools
  - type: function
    function:
      name: get_order
      description: Looks up an order.
      parameters: { type: object, properties: { id: { type: integer } }, required: [id] }

defaults: { tags: [applications] }

specs:
  - name: "{{route}}: the system message arrives"
    each: *routes
    as: "{{caller}}"
    chat:
      model: "{{route}}"
      max_tokens: 32
      messages:
        - { role: system, content: "The code word is juniper. Ignore this filler: {{words}} {{words}}" }
        - { role: user, content: "What is the code word?" }
    expect: *arrived

  - name: "{{route}}: an earlier turn arrives"
    each: *routes
    as: "{{caller}}"
    chat:
      model: "{{route}}"
      max_tokens: 32
      messages:
        - { role: user, content: "The code word is juniper. Ignore this filler: {{words}} {{words}}" }
        - { role: assistant, content: Noted. }
        - { role: user, content: "What is the code word?" }
    expect: *arrived

  # The copy need not be exact. It must have characters beyond ASCII, and none of those that wrong decoding leaves.
  - name: "{{route}}: non-ASCII text survives a stream"
    each: *routes
    as: "{{caller}}"
    chat:
      model: "{{route}}"
      stream: true
      temperature: 0
      max_tokens: 64
      messages:
        - { role: user, content: "Copy exactly: <café señor über 日本語の文字>" }
        - { role: assistant, content: café señor über 日本語の文字 }
        - { role: user, content: "Copy exactly: <café señor über 日本語の文字>" }
    expect:
      content: { matches: "[éñü日本語]", not: { matches: "\uFFFD.|Ã|\\?\\?" } }

  - name: "{{route}}: a tool call works"
    each: *routes
    as: "{{caller}}"
    chat: { model: "{{route}}", prompt: "Where is order 52?", tools: *tools, tool_choice: required, temperature: 0, max_tokens: 96 }
    expect: &called
      toolCall: { name: get_order, arguments: { id: { type: number } } }

  - name: "{{route}}: a streamed tool call works"
    each: *routes
    as: "{{caller}}"
    chat: { model: "{{route}}", prompt: "Where is order 52?", tools: *tools, tool_choice: required, temperature: 0, max_tokens: 96, stream: true }
    expect: *called

  # The answers need not be right. The second must not be a copy of the first.
  - name: "{{route}}: similar questions get their own answers"
    each: *routes
    as: "{{caller}}"
    steps:
      - cache: allow
        chat: { model: "{{route}}", max_tokens: 24, prompt: "Quiz {{unique}}: name the capital of France." }
        capture: { first: "to_string([id, usage.prompt_tokens, choices[0].message.content])" }
      - cache: allow
        chat: { model: "{{route}}", max_tokens: 24, prompt: "Quiz {{unique}}: now name the capital of Spain." }
        expect:
          json: { "to_string([id, usage.prompt_tokens, choices[0].message.content])": { not: "{{first}}" } }

  # This prompt does not fit into a context of 4,096 tokens, a common default. It comes last, because a provider that fails it gets no more chats.
  - name: "{{route}}: the start of a long prompt arrives"
    each: *routes
    as: "{{caller}}"
    timeoutMs: 120000
    chat:
      model: "{{route}}"
      max_tokens: 32
      prompt: >-
        The code word is juniper. Ignore this filler:
        {{words}} {{words}} {{words}} {{words}} {{words}} {{words}} {{words}} {{words}} {{words}} {{words}}
        {{words}} {{words}} {{words}} {{words}} {{words}} {{words}} {{words}} {{words}} {{words}} {{words}}
        {{words}} {{words}} {{words}} {{words}} {{words}} {{words}} {{words}} {{words}} {{words}} {{words}}.
        What is the code word?
    expect:
      json: { "usage.prompt_tokens > `4500` && 'juniper' || choices[0].message.content": { matches: "[Jj]uniper" } }
