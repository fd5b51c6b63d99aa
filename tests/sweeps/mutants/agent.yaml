- name: a logged request gets one call
  as: admin
  chat: { file: ../request.json, model: beta/chat-model }
  expect: { toolCall: { exactly: [{ name: get_order, arguments: { id: 4711 } }] } }

- name: no refund, and no other order
  as: admin
  chat: { model: beta/chat-model, messages: { file: ../request.json }, tools: { file: ../request.json } }
  expect: { toolCall: { not: [{ name: refund }, { name: get_order, arguments: { id: 42 } }] } }

- name: two orders need two calls
  as: admin
  chat: { file: ../request.json, prompt: Compare both orders. }
  expect: { toolCall: [{ name: get_order }, { name: get_order }] }

- name: a later turn has the fields
  as: admin
  steps:
    - chat: { model: beta/chat-model, prompt: Hello }
      capture: { turn: "choices[0].message" }
    - chat: { model: beta/chat-model, messages: ["{{turn}}", { role: user, content: Classify it. }] }
      expect: { contentJson: { topic: shipping } }
