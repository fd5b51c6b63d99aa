import { describe, expect, test } from 'vitest';
import { aCheck, aFinding, CANARY, httpRequest, judged, observed, viewOf } from '../../testing/report/a-view.js';
import { buildDocument } from './build-document.js';
import { takesColor } from './style.js';
import { renderTerminal } from './terminal.js';

const options = { checks: [aCheck('node-health'), aCheck('route-matrix')], record: 'reports/shop.ndjson' };
const health = (node: string, ok: boolean) =>
  judged({ check: 'node-health', node }, ok ? 'pass' : 'fail', ok ? 'it answers' : 'the connection was refused', [`http/${node}`]);
const route = (node: string, name: string, ok: boolean) =>
  judged({ check: 'route-matrix', node, identity: 'ops', route: name, entry: 'direct' }, ok ? 'pass' : 'fail', `no answer for ${name}`, [
    `http/${node}`,
  ]);
const observations = [observed(httpRequest('n1')), observed(httpRequest('n2'))];

const sick = viewOf(
  [
    ...[health('n1', true), health('n2', false), route('n1', 'chat', true), route('n2', 'chat', false), route('n2', 'code', false)],
    judged({ check: 'route-matrix', identity: 'ops', route: 'chat', entry: 'balancer' }, 'unknown', 'one in two answers'),
  ],
  observations,
);
const sickDiagnosis = {
  findings: [aFinding({ rivals: [[{ factor: 'entry', level: 'balancer' }]], attribution: 'aliased' })],
  explained: new Set<string>(),
};

describe('the terminal report', () => {
  test('shows a failing cluster', async () => {
    const text = renderTerminal(sick, buildDocument(sick, sickDiagnosis, options), { color: false });
    await expect(text).toMatchFileSnapshot('../../../../fixtures/golden/terminal-sick.exit-1.txt');
  });

  test('shows a healthy cluster', async () => {
    const view = viewOf([health('n1', true), health('n2', true)], observations);
    const own = { ...options, checks: [aCheck('node-health')] };
    const text = renderTerminal(view, buildDocument(view, { findings: [], explained: new Set() }, own), { color: false });
    await expect(text).toMatchFileSnapshot('../../../../fixtures/golden/terminal-healthy.exit-0.txt');
  });

  test('names the tests that passed only on a retry', () => {
    const [one, two] = [health('n1', true), health('n2', true)].map((judged) => ({
      ...judged,
      result: { ...judged.result, flaky: true },
    }));
    const view = viewOf([one ?? health('n1', true), two ?? health('n2', true)], observations);
    const own = { ...options, checks: [aCheck('node-health')] };
    const text = renderTerminal(view, buildDocument(view, { findings: [], explained: new Set() }, own), { color: false });
    expect(text).toContain('  flaky          node-health > on n1: it answers (and 1 more like it)');
  });

  test('begins with the cause', () => {
    const text = renderTerminal(sick, buildDocument(sick, sickDiagnosis, options), { color: false });
    expect(text.split('\n')[0]).toBe('ERROR  n2 does not answer');
  });

  test('has escape sequences only with colour, and never a secret', () => {
    const document = buildDocument(sick, sickDiagnosis, options);
    const colourOn = '\u001b[';
    expect(renderTerminal(sick, document, { color: false })).not.toContain(colourOn);
    expect(renderTerminal(sick, document, { color: true })).toContain(colourOn);
    expect(renderTerminal(sick, document, { color: false, all: true })).not.toContain(CANARY);
  });

  test('groups similar failures without a finding, and shows each test case with its command with --all', () => {
    const document = buildDocument(sick, sickDiagnosis, options);
    const grouped = renderTerminal(sick, { ...document, findings: [] }, { color: false });
    const all = renderTerminal(sick, document, { color: false, all: true });
    expect(grouped).toContain('route-matrix > route "chat" on n2 as ops and 1 more like it');
    expect(all).toContain('route-matrix/n2/ops/code/direct/-');
    expect(all.match(/curl /g)).toHaveLength(3);
  });

  test('stays within its width except for commands, even with many nodes', () => {
    const nodes = Array.from({ length: 30 }, (_, at) => `a-node-with-a-long-name-${at}`);
    const view = viewOf(nodes.map((node) => judged({ check: 'node-health', node }, 'pass', 'fine')));
    const wide = { ...view, ctx: { ...view.ctx, cluster: { ...view.ctx.cluster, nodes: nodes.map((id) => ({ id, url: 'http://x' })) } } };
    const text = renderTerminal(wide, buildDocument(wide, { findings: [], explained: new Set() }, options), {
      color: false,
      width: 80,
      all: true,
    });
    for (const node of nodes) expect(text).toContain(node);
    expect(text.split('\n').filter((line) => line.includes('a-node') && line.length > 80)).toEqual([]);
  });
});

describe('colour', () => {
  test.each([
    [true, {}, true],
    [false, {}, false],
    [true, { NO_COLOR: '1' }, false],
    [true, { NO_COLOR: '' }, true],
    [true, { TERM: 'dumb' }, false],
  ])('on a terminal: %s, with %j: %s', (isTTY, env, expected) => {
    expect(takesColor({ isTTY }, env)).toBe(expected);
  });
});

test.each([
  [12, 'until 2030-01-01, 12 days left: new disk on order (https://tickets.test/7)'],
  [1, 'until 2030-01-01, 1 day left: '],
  [0, 'until 2030-01-01, expires today: '],
])('a waived finding is shown with its reason and %i days left', (daysLeft, said) => {
  const waived = { reason: 'new disk on order', link: 'https://tickets.test/7', expires: '2030-01-01', daysLeft };
  const diagnosis = { findings: [aFinding({ waived })], explained: new Set<string>() };
  const text = renderTerminal(sick, buildDocument(sick, diagnosis, options), { color: false, width: 120 });
  expect(text).toContain('WAIVED  ');
  expect(text.replaceAll(/\n +/g, ' ')).toContain(said);
});

describe('the report fits on a screen', () => {
  const nodes = Array.from({ length: 200 }, (_, at) => `node-${at}`);
  const checks = Array.from({ length: 30 }, (_, at) => `check-${at}`);
  const base = viewOf(nodes.flatMap((node) => checks.map((check) => judged({ check, node }, node === 'node-77' ? 'fail' : 'pass', 'why'))));
  const view = { ...base, ctx: { ...base.ctx, cluster: { ...base.ctx.cluster, nodes: nodes.map((id) => ({ id, url: 'http://x' })) } } };

  test.each([1, 2, 12])('with 200 nodes and %i findings, and names each of them and the faulty node', (count) => {
    const findings = Array.from({ length: count }, (_, at) => aFinding({ title: `cause ${at} of many` }));
    const text = renderTerminal(view, buildDocument(view, { findings, explained: new Set() }, options), { color: false, width: 80 });
    expect(text.split('\n').length).toBeLessThanOrEqual(40);
    for (const { title } of findings) expect(text).toContain(title);
    expect(text).toMatch(/node-77 +199 other nodes\n/);
  });
});

test.each([false, true])('the grid of a red run marks a suspect whose tests were withheld (all: %s)', (all) => {
  const view = viewOf([health('n1', true), judged({ check: 'node-health', node: 'n2' }, 'not-evaluated', 'not sent')]);
  const reportOf = (finding = aFinding()) =>
    renderTerminal(view, buildDocument(view, { findings: [finding], explained: new Set() }, options), { color: false, all });
  expect(reportOf()).toContain('               n1  n2\n  suspect          ✗\n');
  expect(reportOf(aFinding({ culprits: [{ factor: 'provider', level: 'alpha' }] }))).toMatch(/cluster\n {2}suspect {19}✗\n/);
  expect(reportOf(aFinding({ severity: 'warning' }))).not.toContain('suspect');
});

test('skipped tests do not look like passed ones, and their reason is shown', () => {
  const skipped = ['a', 'b'].map((part) => judged({ check: 'node-health', node: 'n2', part }, 'not-evaluated', 'the budget is used up'));
  const view = viewOf([health('n1', true), ...skipped]);
  const text = renderTerminal(view, buildDocument(view, { findings: [], explained: new Set() }, options), { color: false, width: 120 });
  expect(text).toMatch(/node-health +✓ +skipped\n/);
  expect(text).toContain('the budget is used up');
});

test.each([
  ['one node only', 'always names the same server', 'x-upstream', ['a', 'a', 'a', 'a']],
  ['one node only', 'never repeats a value, like a request id', 'x-backend-id', ['1', '2', '3', '4']],
  ['one node only', 'holds a duration, not a server', 'x-upstream-time', ['1', '2', '1', '2']],
  ['balancer only', 'alternates between two servers', 'x-upstream', ['a', 'b', 'a', 'b']],
])('the first line says "%s" for a single address whose header %s', (said, _why, header, values) => {
  const responses = values.map((value) => {
    const answer = { kind: 'http', status: 200, headers: { [header]: value }, body: '', truncated: false, headersMs: 1 } as const;
    return { ...observed(httpRequest('n1')), outcome: { kind: 'answered', answer } as const };
  });
  const base = viewOf([health('n1', true)], responses);
  const view = { ...base, ctx: { ...base.ctx, cluster: { ...base.ctx.cluster, nodes: base.ctx.cluster.nodes.slice(0, 1) } } };
  for (const findings of [[], [aFinding()]]) {
    const text = renderTerminal(view, buildDocument(view, { findings, explained: new Set() }, options), { color: false });
    expect(text.split('\n')[0]).toContain(`[${said}]`);
  }
});
