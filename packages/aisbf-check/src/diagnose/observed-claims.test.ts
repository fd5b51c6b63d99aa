import { describe, expect, it } from 'vitest';
import { answered, unanswered } from '../../testing/checks/outcomes.js';
import { diagnosed } from '../../testing/stored/diagnosed.js';
import { type Edit, http, instead, patched } from '../../testing/stored/edits.js';
import { stored } from '../../testing/stored/records.js';
import { withModel } from '../../testing/stored/scenarios/parts.js';
import { diagnosedWith } from '../../testing/stored/scenarios/scenario.js';
import { isFailedCase } from '../judge/result-queries.js';
import type { Outcome } from '../model/observation.js';
import { repeatCommand } from '../report/repeat.js';
import { hasProvenSubstitutes } from './facts/rotations.js';
import { specCases } from './facts/spec-cases.js';
import { countsSentence } from './phrases/counts-sentence.js';

const page = (status: number) => answered(status, '<html>No</html>', { headers: { 'content-type': 'text/html' } });

describe('beside a node that does not respond', () => {
  const record = 'hung-node-stays-in-balancer';
  const dashboard = http({ balancer: true, path: /^\/dashboard/ });
  const dashboardWorks = instead(dashboard, answered(200, {}));

  it.each<[string, readonly string[], readonly Edit[], boolean]>([
    ['all that were sent passed', ['shared-database'], [dashboardWorks], true],
    ['one that no test judged got 504', ['shared-database'], [], false],
    ['one that no test judged was lost', ['shared-database'], [instead(dashboard, unanswered('reset'))], false],
    ['most reads were withheld', ['balancer-parity'], [dashboardWorks], false],
  ])('requests through the balancer are said to succeed, or not, if %s', (_, checks, edits, isSaid) => {
    const { findings } = diagnosedWith({ record, checks: ['node-health', 'specs', ...checks], edits });
    const { title, evidence } = findings.find(({ id }) => id === 'node-unreachable') ?? expect.unreachable();
    expect(evidence.facts.includes('requests through the balancer succeed')).toBe(isSaid);
    expect(title.endsWith('from here')).toBe(isSaid);
  });

  it('a spec is not repeated with the request that prepared it', () => {
    const { view } = diagnosed(stored(record));
    const failures = specCases(view).filter(isFailedCase);
    expect(failures.map((failure) => repeatCommand(failure, view))).toEqual([expect.stringContaining("--spec 'the bot knows")]);
  });
});

it.each([
  [false, 'on the other nodes'],
  [true, 'on n2, n3 and n4'],
])('if a node has no result (%s), a test passes %s', (omitsNodes, where) => {
  const counts = { inside: { failed: 1, of: 1 }, outside: { failed: 0, of: 3 } };
  const sentence = countsSentence(counts, [{ factor: 'node', level: 'n1' }], { noun: 'test', otherNodes: ['n2', 'n3', 'n4'], omitsNodes });
  expect(sentence).toBe(`1 test fails on n1 and passes ${where}`);
});

it.each<[string, boolean, Outcome]>([
  ['a page with 403', true, page(403)],
  ['a page with 401', true, page(401)],
  ["a gateway's JSON", true, answered(401, { message: 'No API key found in request' })],
  ['a redirect to a login', true, answered(302, '', { headers: { location: 'https://sso.test/login' } })],
  ["a node's denial", false, answered(403, { error: 'Invalid authentication token' })],
  ['a page with 502', false, page(502)],
  ['a page with 429', false, page(429)],
])('if the balancer returns %s, the advice names entry.headers: %s', (_, isNamed, outcome) => {
  const edits = [instead(http({ balancer: true }), outcome)];
  const { findings } = diagnosedWith({ record: 'access-proxy-wants-a-header', checks: ['node-health', 'specs', 'balancer-parity'], edits });
  expect(findings[0]?.firstCheck.includes('`entry.headers`')).toBe(isNamed);
});

it.each<[string, string | null, string | null, readonly Edit[]]>([
  ['lacks the scope', 'token-works-here-not-there', 'auth', []],
  ['gets an unknown 403', null, null, [instead(http({ path: /^\/mcp\/u/ }), answered(403, { detail: 'no entry' }))]],
  [
    'is denied on one node',
    null,
    'node',
    [instead(({ factors }, { question }) => factors.node !== 'aisbf-3' && question.key.includes('/mcp/u'), answered(200, {}))],
  ],
])('a spec whose token %s has the symptom %s and the layer %s', (_, symptom, layer, edits) => {
  expect(diagnosedWith({ record: 'token-lacks-mcp-scope', checks: ['specs'], edits }).findings).toMatchObject([{ symptom, layer }]);
});

it.each([
  ['beta', true],
  ['omega', false],
])('with %s as the other member of its rotations, a substitute for gamma has worked: %s', (member, isProven) => {
  const edits = [
    patched(http({ path: /rotations$/ }), ({ body }) => ({ body: body.replaceAll('beta', member) })),
    instead(withModel(/rotation|autoselect/), page(502)),
  ];
  expect(hasProvenSubstitutes(diagnosedWith({ checks: ['route-matrix'], edits }).view, 'gamma')).toBe(isProven);
});
