# yaml-language-server: $schema=../node_modules/aisbf-check/schema/specs.schema.json
# The manual steps of the debugging playbook. Each request runs on every node.
defaults: { tags: [playbook] }
specs:
  - name: the node is healthy
    as: ops
    request: GET /health
    expect: { json: { status: { oneOf: [ok, degraded] } } }

  # A released node keeps the configuration of a user whose models were listed, so this runs as the test user.
  - name: all nodes list the same models
    as: probe
    request: GET /api/u/{{username}}/models
    expect: { schema: models, sameOnAllNodes: "sort(data[].id)" }

  - name: the shared database has our users
    sql: SELECT id, username FROM users WHERE username IN ('admin', 'probe') ORDER BY id
    expect: { rows: 2 }

  - name: a completion leaves keys under our Redis prefix
    as: admin
    on: nodes
    steps:
      - chat: { model: "autoselect/chat-default", prompt: ping }
      - redis: { scan: "{{responsePrefix}}*" }
        within: 2s
        expect: { keys: { min: 1 } }

  - name: no node writes under the default Redis prefix
    redis: { scan: "aisbf:response:*" }
    expect: { keys: 0 }

  - name: "{{route}} answers"
    each:
      route:
        - autoselect/chat-default
        - rotation/support-private-rotation
        - autoselect/coding-default
    as: admin
    chat: { model: "{{route}}", prompt: ping }
