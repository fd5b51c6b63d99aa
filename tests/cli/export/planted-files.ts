import { mapValues, omit } from 'es-toolkit';
import { parse, stringify } from 'yaml';
import type { Lab } from '../../../packages/lab/src/model/lab.js';
import { certificateFor } from '../../support/certificates.js';

/** Every planted word begins with these letters. */
export const PLANTED = 'zqzq';

/** In the texts below, `§` stands for a new word, and `§name` for a word that several places share. */
export function plant(text: string): string {
  const lettersOf = (offset: number): string => `${text.length}${offset}`.replace(/\d/g, (digit) => 'abcdefghij'.charAt(Number(digit)));
  return text.replace(/§([a-z]*)/g, (_, name: string, offset: number) => PLANTED + (name || lettersOf(offset)));
}

const TOOLS = '[{ type: function, function: { name: §tool, description: §, parameters: { type: object, properties: { §: {} } } } }]';
const CALL = '{ name: §tool, arguments: { §: § } }';

const PASSING_SPECS = `
defaults: { as: ops, tags: [§tag] } # §
specs:
  - { name: §cached, chat: { model: rotation/coding-quick, prompt: §question }, expect: { content: { contains: hello from } } }
  - { name: "§ {{§each}}", each: { §each: [§] }, chat: { model: beta/chat-model, prompt: { file: §prompt.txt }, §: § } }
  - { name: §, chat: { file: §ticket.curl } }
  - name: §
    steps:
      - { chat: { model: beta/chat-model, prompt: §, tools: [{ type: function, function: { name: §tool } }], tool_choice: required }, headers: { x-§: § } }
      - chat: { toolResults: { §tool: § }, reply: § }
      - chat: { reply: { file: §prompt.txt } }
  - { name: §, chat: { file: §stream.curl } }
  - { name: §, chat: { model: beta/chat-model, messages: { file: §logged.json }, tools: { file: §logged.json } } }
  - { name: §, request: "POST /api/v1/chat/completions?§=§", json: { model: rotation/coding-quick, messages: [{ role: user, content: § }] } }
  - { name: §, skip: §, request: GET /§ }
  - { name: §, request: "GET /health?§=§", query: { §: § }, headers: { x-§: § }, expect: { json: { §: { not: § } } } }
  - { name: §, sql: "SELECT '§' AS §", expect: { rows: 1 } }
  - { name: §, redis: { scan: "§:*" }, expect: { keys: 0 } }
  - name: §
    steps:
      - { request: GET /health, capture: { §captured: "'§'", §: { json: "'§found'", matches: §found } } }
      - { request: "GET /health?§={{§captured}}" }
    cleanup: [{ request: "GET /health?§" }]
`;

const FAILING_SPECS = `
- name: §waived
  as: ops
  request: GET /health
  expect: { json: { §field: § } }
- name: §
  as: ops
  request: GET /health
  expect:
    headers: { x-§: { equals: § } }
    body: { matches: §, contains: § }
    json: { status: { oneOf: [§, §] } }
    schema: { required: [§] }
    sameOnAllNodes: §
- name: §
  as: ops
  chat: { model: beta/chat-model, messages: [{ role: user, content: §, name: § }], tools: ${TOOLS}, tool_choice: { type: function, function: { name: §tool } } }
  expect: { content: §, finishReason: §, contentJson: { §: § }, contentSchema: { required: [§] }, toolCall: ${CALL}, servedBy: [§], answeredBy: § }
- { name: §, as: ops, on: [aisbf-1], chat: { model: beta/chat-model, prompt: § }, expect: { toolCall: { exactly: [${CALL}] } } }
- { name: §, as: ops, on: [aisbf-1], chat: { model: beta/chat-model, messages: [{ role: §, content: § }] }, expect: { toolCall: { not: ${CALL} } } }
- { name: §, as: ops, chat: { model: beta/chat-model, prompt: § }, expect: { refused: true } }
- { name: §, as: ops, chat: { file: §gateway.curl } }
- { name: §, as: ops, request: POST /§/§, effect: read, form: { §: § } }
- { name: §, as: ops, request: POST /§, effect: read, body: § }
- { name: §, as: ops, request: POST /§, effect: read, multipart: { §: §, §: { file: §prompt.txt, filename: §, contentType: text/§ } } }
- { name: §, sql: SELECT § FROM §, expect: { rows: { contains: § } } }
- { name: §, redis: { ttl: § }, expect: { ttl: { min: 1 } } }
- name: §
  as: probe
  steps: [{ request: POST /§, json: { §: § }, capture: { §header: { header: x-§ } } }, { request: "GET /{{§header}}" }]
  cleanup: [{ request: DELETE /§ }]
`;

const ticket = (path: string, fields: string): string => `# §
curl 'https://§.example${path}?§=§' -H 'Content-Type: application/json' -H 'X-§: §' \\
  -d '{${fields}, "user": "§", "messages": [{"role": "user", "content": "§"}]}'
`;

const CUSTOM_CHECKS = `
import { answered, asNobody, defineCheck, fail, getRequest, toNode } from 'aisbf-check/checks';
export const custom = defineCheck({
  id: 'custom', title: '§', layer: 'node', severity: 'warning', version: 1,
  notApplicable: ({ cluster }) => (cluster.waivers.length === 0 ? '§' : undefined),
  needs: () => [[]],
  cells: () => [{ check: 'custom', node: 'aisbf-1', part: '§' }],
  worstCase: () => ({ requests: 1, completions: 0 }),
  *judge({ node }, ctx) {
    const request = { ...getRequest(ctx, { to: toNode(node), bearer: asNobody, path: '/§?§=§' }), headers: { 'x-§': '§' } };
    yield* answered(request);
    return fail('§', '§', [request.key], { §: '§' });
  },
});
`;

const GREEN_KEYS = `
specs: [§specs/§passing.yaml, { name: §, request: GET / }]
routes:
  - { id: chat, model: rotation/coding-quick, identities: [ops], expect: { prompt: § §, content: hello|§, maxLatencyMs: 60000 } } # §
  - { id: auto, model: autoselect/coding-default, identities: [ops], expect: { prompt: § § } }
consistency:
  - { id: same, as: ops, request: "GET /health?§=§", project: "{ §: status }" }
  - { id: rows, as: ops, request: GET /health, project: "['§row']", sql: "SELECT '§row' AS §" }
`;

const RED_KEYS = `
specs: [§specs/§passing.yaml, §specs/§failing.yaml]
unscripted: [{ spec: §, line: 1, column: 1 }]
lab: { options: { cluster: [§], config: [§], §: [§] }, endsWithCommand: true }
routes: [{ id: chat, model: beta/chat-model, identities: [ops], expect: { prompt: §, content: § } }]
consistency:
  - { id: value, as: ops, request: GET /health, value: { §: §, name: §, id: § } } # §
  - { id: path, request: GET /§, as: ops }
waivers:
  - { finding: spec-fails, culprits: [§waived], specs: [§waived], expectations: [json.§field], reason: §, link: "https://§.example/§", expires: 2999-01-01 }
  - { finding: node-unreachable, culprits: [§, "spec:§"], reason: §, expires: 2020-01-01 }
acceptedDifferences: [{ node: aisbf-2, topic: providers, name: §, field: §, from: §, to: §, reason: § }]
`;

const TLS = '{ ca: §ca.pem, cert: §cert.pem, key: §key.pem, serverName: §.example }';
const SECRET = '{ file: §secret.txt }';
const URL_FILE = '{ file: §url.txt }';

/** Every address leads to one plain HTTP server, so nothing works. */
const connectionKeys = (address: string): string => `
entry: { url: "https://${address}/§", host: §.example, tls: ${TLS}, headers: { x-§: §, name: "§ \${§variable}" } }
nodes:
  - { id: n1, url: "https://${address}/§", host: §.example, tls: ${TLS}, mysqlHost: §.example, upstream: "§.example:80" }
  - { id: n2, url: "http://${address}/§", drain: { reason: §, link: "https://§.example/§", expires: 2999-01-01 } }
  - { id: n3, url: "http://${address}/§", drain: { reason: §, expires: 2020-01-01 } }
  - { id: pod, dns: "http://${address.replace(/.*:/, 'localhost:')}/§" }
identities:
  - { id: ops, kind: global, token: "\${§variable}" }
  - { username: alice, token: ${SECRET} }
  - { id: desk, kind: dashboard, username: desk, password: ${SECRET} }
mysql: { url: "mysql://§@${address}/§", writeUrl: "mysql://§@${address}/§", nodesAccount: "mysql://§@${address}/§", tls: ${TLS} }
redis: { url: "rediss://§:\${§variable}@${address}", tls: ${TLS} }
proxy: { url: "http://§:\${§variable}@${address}", noProxy: [§.example] }
neighbours:
  - name: staging
    probe: { url: "https://${address}/§", tls: ${TLS}, model: beta/chat-model, identity: { id: other, kind: global, token: ${SECRET} } }
rateLimit: { requests: 5, counted: node, identity: { id: limited, kind: global, token: { file: §limited.txt } } }
limits: { connectTimeoutMs: 1000, storeTimeoutMs: 1000 }
consistency: [{ id: same, request: GET /§ }] # §
notify:
  slack: ${URL_FILE}
  teams: ${URL_FILE}
  webhook: { url: ${URL_FILE}, key: ${SECRET} }
  pagerduty: { routingKey: ${SECRET}, url: "http://${address}/§" }
  email: { smtp: { file: §smtp.txt }, from: §@example.test, to: [§@example.test] }
  github: { repository: §/§, token: ${SECRET}, api: "http://${address}/§" }
`;

/** Returns the files of a project, by their names before planting. `address` is that of an HTTP server that is no node. */
export function plantedFiles(lab: Lab, address: string) {
  const { cert, key } = certificateFor('localhost', 0);
  const onLab = (keys: string): string => stringify(omit(parse(lab.clusterFile), ['routes'])) + keys;
  const files = {
    '§green.yaml': onLab(GREEN_KEYS),
    '§red.yaml': onLab(RED_KEYS),
    '§copy.yaml': onLab(`${GREEN_KEYS}copyOf: §green.yaml`),
    '§connections.yaml': connectionKeys(address),
    '§specs/§passing.yaml': PASSING_SPECS,
    '§specs/§failing.yaml': FAILING_SPECS,
    '§specs/§prompt.txt': '§',
    '§specs/§logged.json': JSON.stringify({ messages: [{ role: 'user', content: '§' }], tools: parse(TOOLS) }),
    '§specs/§ticket.curl': ticket('/api/v1/chat/completions', '"model": "rotation/coding-quick"'),
    '§specs/§stream.curl': ticket('/api/v1/chat/completions', '"model": "beta/chat-model", "stream": true'),
    '§specs/§gateway.curl': ticket('/§/chat/completions', '"model": "rotation/coding-quick"'),
    'checks/§custom.js': CUSTOM_CHECKS,
    '§secret.txt': '§secret-0123456789',
    '§limited.txt': '§limited-0123456789',
    '§url.txt': `http://${address}/§`,
    '§smtp.txt': `smtp://§@${address}`,
    '§ca.pem': cert,
    '§cert.pem': cert,
    '§key.pem': key,
  };
  return mapValues(files, (text) => plant(text));
}
