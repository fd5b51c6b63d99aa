import { expect, test } from 'vitest';
import { allChecks } from '../../../packages/aisbf-check/src/checks/registry.js';
import { githubReporter } from '../../../packages/aisbf-check/src/report/github.js';
import { renderShort } from '../../../packages/aisbf-check/src/report/short.js';
import { renderTerminal } from '../../../packages/aisbf-check/src/report/terminal.js';
import { CaseOutcomes } from '../../../packages/aisbf-check/src/vitest/case-outcomes.js';
import { findingTests } from '../../../packages/aisbf-check/src/vitest/finding-tests.js';
import { findingNotices } from '../../../packages/aisbf-check/src/vitest/plugin/notices.js';
import { completion, type Respond, runSpecs } from './scripted-cluster.js';

const node: Respond = ({ url, headers, body }) => {
  if (url === '/') return { json: { message: 'AI Proxy Server is running', providers: ['beta'], rotations: ['support'], autoselect: [] } };
  if (url === '/api/v1/models') return { json: { data: [{ id: 'a' }] } };
  if (headers.authorization === undefined) return { status: 401, json: { error: 'Missing or invalid Authorization header.' } };
  if (url === '/health') return { json: { status: 'ok' } };
  if (body.includes('beta/m')) return completion({ content: `${'a'.repeat(60)}!` });
  return url.endsWith('completions')
    ? { status: 400, json: { detail: "Rotation 'x' not found" } }
    : { status: 404, json: { detail: 'Not found' } };
};

const refused = (identity: string, model: string): string =>
  `as: ${identity}, chat: { model: "${model}", prompt: hi }, expect: { refused: true }`;
const same = (expression: string): string => `request: GET /api/v1/models, expect: { sameOnAllNodes: "${expression}" }`;

test.each([
  [same('sort(data[].ID)'), 'fail', 'did you mean id?'],
  [same('{a: dta}'), 'fail', 'did you mean data?'],
  [`on: n1, ${same('data[].id')}`, 'warn', 'leaves at most one node'],
  [`on: n1, steps: [{ request: GET / }, { on: nodes, ${same('data[].id')} }]`, 'pass', ''],
  [same('data[].owner'), 'warn', 'no field owner'],
  ['as: ops, request: GET /api/rotatoins, expect: { status: 4xx }', 'fail', 'did you mean /api/rotations?'],
  ['as: ops, request: GET /nowhere, expect: { status: [403, 404] }', 'warn', 'write status: 404'],
  ['as: ops, request: GET /api/rotatoins, expect: { status: 404 }', 'pass', ''],
  ['request: GET /api/u/alice/rotatoins, expect: { status: 401 }', 'warn', 'did you mean /api/u/alice/rotations?'],
  ['request: GET /api/u/alcie/rotations, expect: { status: 4xx }', 'warn', 'did you mean alice?'],
  ['request: GET /api/u/alice/rotations, expect: { status: 4xx }', 'pass', ''],
  [refused('probe', 'rotation:support'), 'pass', ''],
  [refused('probe', 'rotation:suport'), 'fail', 'did you mean support?'],
  [refused('alice', 'autoselect:other'), 'fail', 'no autoselect other on any node'],
  [refused('probe', 'btea/m'), 'fail', 'did you mean beta?'],
  [refused('probe', 'rotation:of-alice'), 'warn', 'its owner'],
  [refused('nobody', 'rotation:suport'), 'warn', 'did you mean support?'],
  ['as: ops, chat: { model: beta/m, prompt: hi }, expect: { answeredBy: beta, toolCall: false }', 'warn', 'offers no tool'],
])('%s: %s', async (keys, verdict, text) => {
  const { document } = await runSpecs(`- { name: a, ${keys} }`, node, { allow: ['spends'] });
  const facts = document.findings.flatMap(({ evidence }) => evidence.facts).join();
  expect({ verdict: document.verdict, facts }).toEqual({ verdict, facts: expect.stringContaining(text) });
});

test.each([
  [['a', 'b'], 'pass'],
  [['a', 'a'], 'warn'],
  [[''], 'warn'],
])('tool calls with the ids %j: %s', async (ids, verdict) => {
  const tool_calls = ids.map((id) => ({ id, type: 'function', function: { name: 'get', arguments: '{}' } }));
  const spec = '- { name: a, as: ops, chat: { model: beta/m, prompt: hi }, expect: { toolCall: get } }';
  const { document } = await runSpecs(spec, () => completion({ content: null, tool_calls }), { allow: ['spends'] });
  const findings = verdict === 'pass' ? [] : [{ title: expect.stringContaining('without unique ids') }];
  expect(document).toMatchObject({ verdict, findings });
});

test('an unclear default is one warning at its line, which fails the run only on request', async () => {
  const file = 'specs: [{ name: a, request: GET / }, { name: b, request: GET / }]\ndefaults: { expect: { json: { error: { not: x } } } }';
  const run = await runSpecs(file, node);
  expect(run).toMatchObject({ exitCode: 0, findings: [{ id: 'spec-unclear', suspects: ['a', 'b'] }] });
  expect(run.document.specs?.[0]).toMatchObject({ status: 'pass', warnings: [{ line: 2 }] });
  expect(githubReporter.render(run)).toMatch(/^::warning file=.*app.yaml,line=2,.*no field error/);
  expect(findingTests(new CaseOutcomes(run, { failOn: 'warning', withAllure: false }))).toMatchObject([
    { outcome: { state: 'failed', message: expect.stringContaining('app.yaml:2') } },
  ]);
  expect(await runSpecs(file, node, { failOn: 'warning' })).toMatchObject({ exitCode: 1 });
});

test('each of six warnings has its reason, once', async () => {
  const fields = ['aa', 'bb', 'cc', 'dd', 'ee', 'ff'];
  const specs = fields.map((field) => `- { name: ${field}, request: GET /, expect: { json: { ${field}: { not: x } } } }`);
  const { view, document } = await runSpecs(specs.join('\n'), node);
  const reports = [
    renderTerminal(view, document, { color: false }),
    renderShort(view, document),
    findingNotices(document, undefined).join(),
  ];
  for (const report of reports) expect(report.match(/(?<=no\s+field\s+)\w+/g), report).toEqual(fields);
});

test('warns if sameOnAllNodes has only one node', async () => {
  const { document } = await runSpecs(`- { name: a, ${same('data[].id')} }`, node, { nodeIds: ['n1'] });
  expect(document.specs).toMatchObject([{ status: 'pass', warnings: [{ message: expect.stringContaining('only one node') }] }]);
});

test('warns of a refused route if no node lists its routes', async () => {
  const withoutRoot: Respond = (request) => (request.url === '/' ? { status: 404 } : node(request));
  const { document } = await runSpecs(`- { name: a, ${refused('probe', 'rotation:suport')} }`, withoutRoot, { allow: ['spends'] });
  expect(document.specs).toMatchObject([{ status: 'pass', warnings: [{ message: expect.stringContaining('"suport" exists') }] }]);
});

test('keeps the warning of an earlier attempt', async () => {
  const bodies = [{ status: 'ok' }, { error: 'y' }];
  const file = '- { name: a, on: [n1], passes: 2 of 3, request: GET /a, expect: { json: { error: { not: x } } } }';
  const { document } = await runSpecs(file, ({ url }) => ({ json: url === '/a' ? bodies.shift() : {} }));
  expect(bodies).toEqual([]);
  expect(document.specs).toMatchObject([{ status: 'pass', warnings: [{ message: expect.stringContaining('no field error') }] }]);
});

test('{{lbraces}} sends and expects two braces', async () => {
  const file =
    '- { name: a, request: POST /echo, effect: read, body: "{{lbraces}}node}}", expect: { body: { matches: "^{{lbraces}}node}}$" } } }';
  const { exitCode, received } = await runSpecs(file, ({ body }) => ({ text: String(body) }));
  expect(String(received.find(({ url }) => url === '/echo')?.body)).toBe('{{node}}');
  expect(exitCode).toBe(0);
});

test.each([
  [
    'route-matrix',
    'routes: [{ id: r, model: beta/m, identities: [ops], expect: { prompt: hi, content: "^(a+)+$" } }]',
    2,
    'Please simplify it',
  ],
  ['consistency', 'consistency: [{ id: c, request: GET /api/v1/models, project: "data[].ID", expect: agree }]', 1, 'did you mean id?'],
])('a wrong short form of %s does not pass', async (check, clusterKeys, exitCode, reason) => {
  const checks = allChecks.filter(({ id }) => id === check);
  const run = await runSpecs('- { name: a, request: GET / }', node, { allow: ['spends'], clusterKeys, checks });
  expect(run.results[0]?.reason).toContain(reason);
  expect(run.findings.flatMap(({ suspects }) => suspects)).not.toContain('n1');
  expect(run.exitCode).toBe(exitCode);
});
