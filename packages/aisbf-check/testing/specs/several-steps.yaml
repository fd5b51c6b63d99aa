- name: a rotation saved on one node is listed by all others
  as: desk
  steps:
    - request: POST /dashboard/api/rotation
      json: { rotation_id: "canary-{{unique}}", config: { model_name: canary, providers: [] } }
    - on: others
      request: POST /dashboard/user/reload-config
      expect: { status: [200, 500] }
    - on: others
      as: probe
      request: GET /api/u/probe/rotations
      within: 2s
      expect: { json: { "keys(rotations)": { contains: "canary-{{unique}}" } } }
  cleanup:
    - request: DELETE /dashboard/api/rotation/canary-{{unique}}

- name: the other nodes run this node's version
  as: ops
  steps:
    - { request: GET /version, capture: { version: version } }
    - { on: others, request: GET /version, expect: { json: { version: "{{version}}" } } }
