import { join } from 'node:path';
import { allChecks, assessOnItsDay } from 'aisbf-check/runs';
import { startFakeAisbf } from 'fake-aisbf';
import { describe, expect, test } from 'vitest';
import { findDefinition } from '../../../packages/aisbf-check/src/diagnose/findings/catalogue.js';
import { QUICK_FINDINGS } from '../../../packages/aisbf-check/src/diagnose/policy/quick-findings.js';
import { junitReporter } from '../../../packages/aisbf-check/src/report/junit.js';
import { renderShort } from '../../../packages/aisbf-check/src/report/short.js';
import { type RunChecksOptions, runChecks, subjectOf } from '../../../packages/aisbf-check/src/run/run-checks.js';
import { requiredChecks } from '../../../packages/aisbf-check/src/verdict/required-checks.js';
import { startTinyNode, TINY_TOKEN, tinyClusterFile } from '../../cli/tiny-node.js';
import { aProject } from '../../integrations/vitest/project.js';

const SPEC = '- { name: shop, request: GET /shop, expect: { json: { colour: red, size: 1 }, sameOnAllNodes: stock } }';
const CHAT = '- { name: shop, as: ops, chat: { model: p/m, prompt: hi } }';
const GOOD = { colour: 'red', size: 1, stock: 5 };
const BLUE = { ...GOOD, colour: 'blue' };

/** Runs the specs on two nodes. Without a page, they return 404. */
async function run(specs: string, [page, otherPage = page]: readonly object[], clusterKeys = '', options: RunChecksOptions = {}) {
  await using first = await startTinyNode({ pages: page === undefined ? {} : { '/shop': page } });
  await using second = await startTinyNode({ pages: otherPage === undefined ? {} : { '/shop': otherPage } });
  const { folder } = await aProject({ 'a.yaml': specs, 'c.yaml': `${tinyClusterFile([first, second])}specs: [a.yaml]\n${clusterKeys}` });
  const result = await runChecks({ cluster: join(folder, 'c.yaml'), env: { TINY_TOKEN }, ...options });
  const { document, view } = result;
  const junit = junitReporter.render(result);
  expect(/<(failure|error) /.test(junit), 'JUnit is red exactly if the exit code is').toBe(document.exitCode !== 0);
  const failing = document.findings.filter(({ waived, severity }) => waived === null && severity !== 'warning');
  return {
    ...document,
    view,
    junit,
    short: renderShort(view, document),
    failing: failing.map(({ id, evidence }) => `${id}: ${evidence.facts[0]}`).join('\n'),
  };
}

const waivers = (...keys: readonly string[]): string =>
  `waivers: [${keys.map((more) => `{ finding: spec-fails, culprits: [shop], reason: known, expires: 2999-01-01, ${more} }`).join()}]`;

describe.each(['baseline', 'waiver'])('a %s of one expectation', (kind) => {
  async function runTolerating(specs: string, pages: readonly object[]) {
    if (kind === 'waiver') return run(specs, pages, waivers('expectations: [json.colour]'));
    return run(specs, pages, '', { baseline: { name: 'monday', findings: (await run(SPEC, [BLUE])).findings } });
  }

  test('covers it on another line and with another wrong value', async () => {
    expect(await runTolerating(`\n\n${SPEC}`, [{ ...GOOD, colour: 'green' }])).toMatchObject({ failing: '', exitCode: 0 });
  });

  test('is named in the short report, and as the reason of the skipped tests in JUnit', async () => {
    const { junit, short } = await runTolerating(SPEC, [BLUE]);
    const reason = kind === 'waiver' ? 'until 2999-01-01[^"]*: known' : 'it is not new: monday has it too';
    expect(junit.match(new RegExp(`<skipped message="waived ${reason}: `, 'g'))).toHaveLength(2);
    expect(short).toMatch(new RegExp(`^waived: .*shop.* \\(${reason}\\)$`, 'm'));
  });

  test.each([
    ['json.size', [{ ...GOOD, size: 2 }]],
    ['json.size', [{ ...BLUE, size: 2 }]],
    ['sameOnAllNodes.stock', [BLUE, { ...BLUE, stock: 6 }]],
    ['status', []],
  ])('does not cover %s in %j', async (name, pages) => {
    expect(await runTolerating(SPEC, pages)).toMatchObject({
      failing: `spec-fails: the ${kind} does not cover "${name}" of "shop"`,
      exitCode: 1,
    });
  });
});

test('waivers add up, and one whose expectation is met again is unused', async () => {
  const both = waivers('expectations: [json.colour]', 'expectations: [json.size]');
  expect((await run(SPEC, [{ ...BLUE, size: 2 }], both)).failing).toBe('');
  expect((await run(SPEC, [BLUE], both)).failing).toMatch(/^waiver-unused.*$/);
});

test('a waiver for a node can be narrowed to specs, and to a step', async () => {
  const steps = '- { name: steps, steps: [{ request: GET / }, { request: GET /shop, expect: { json: { colour: red } } }] }';
  const ofNode = (keys: string) => waivers(keys).replace('spec-fails, culprits: [shop]', 'spec-fails-on-component, culprits: [n2]');
  expect((await run(steps, [GOOD, BLUE], ofNode('specs: [steps], expectations: [step 2 json.colour]'))).failing).toBe('');
  expect((await run(`${steps}\n${SPEC}`, [GOOD, BLUE], ofNode('specs: [steps]'))).failing).toContain('"json.colour" of "shop"');
});

test.each([
  ['lacks a permission', 0, CHAT],
  ['is skipped', 0, SPEC.replace('request', 'skip: later, request')],
  ['passes', 1, SPEC],
  ['is deleted', 1, CHAT.replace('shop', 'other')],
])('the waiver of a spec that %s gives the exit code %d', async (_what, exitCode, specs) => {
  expect(await run(specs, [GOOD], waivers(''))).toMatchObject({ exitCode });
});

test.each([
  ['spec-fails', 'shop', 1],
  ['node-on-another-database', 'n2', 1],
  ['node-on-another-databse', 'n2', 1],
  ['node-pauses', 'n2', 0],
  ['balancer-buffers-streams', 'balancer', 0],
])('in a quick run, an unused waiver of %s for %s gives the exit code %d', async (finding, culprit, exitCode) => {
  const waiver = waivers('').replace('spec-fails, culprits: [shop]', `${finding}, culprits: [${culprit}]`);
  const result = await run(SPEC, [GOOD], waiver, { quick: true });
  expect(result.view.record.planned?.leftOut).toBeDefined();
  expect(result).toMatchObject({ exitCode, failing: exitCode === 0 ? '' : expect.stringMatching(/^waiver-unused/) });
});

test('the findings of a quick run exist', () => {
  expect([...QUICK_FINDINGS].filter((id) => findDefinition(id) === undefined)).toEqual([]);
});

test.each([
  ['error', 0],
  ['warning', 1],
] as const)('a failed spec that is a warning gives, with failOn: %s, the exit code %d', async (failOn, exitCode) => {
  expect(await run(SPEC.replace('request', 'severity: warning, request'), [BLUE], '', { failOn })).toMatchObject({ exitCode });
});

test.each([
  ['every spec is skipped', 2, SPEC.replace('request', 'skip: later, request')],
  ['the only spec is a warning that lacks its permission', 2, CHAT.replace('as:', 'severity: warning, as:')],
  ['one spec runs', 0, `${SPEC}\n- { name: other, skip: later, request: GET / }`],
])('if %s, require: [specs] gives the exit code %d', async (_what, exitCode, specs) => {
  expect(await run(specs, [GOOD], 'require: [specs]')).toMatchObject({ exitCode });
});

test('require: [specs] keeps the other checks required', async () => {
  const { view } = await run(SPEC, [GOOD], 'require: [specs]');
  expect(requiredChecks(view, view.checks ?? [])).toEqual(expect.arrayContaining(['specs', 'node-health']));
});

test.each([
  ['', ['a.yaml', 'b.yml']],
  ['specs: [specs/a.yaml]', ['b.yml']],
  ['specs: [specs/]', []],
  ['specs: [specs/a.yaml, "!specs/more/"]', []],
])('with "%s", a warning names %j as not run', async (line, unread) => {
  const { folder } = await aProject({
    'c.yaml': `nodes: ["http://127.0.0.1:1"]\n${line}`,
    'specs/a.yaml': '- { name: a, request: GET / }',
    'specs/more/b.yml': '- { name: b, request: GET / }',
    'specs/openapi.json': '{ "openapi": "3.1.0" }',
  });
  const warnings: string[] = [];
  await subjectOf({ cluster: join(folder, 'c.yaml'), onWarning: (text) => warnings.push(text) });
  expect(/the specs in (.*) are not run/.exec(warnings.join())?.[1]?.match(/\w+\.(ya?ml|json)/g) ?? []).toEqual(unread);
});

test('a waiver of one spec does not cover another that its failure kept from being sent', async () => {
  await using node = await startFakeAisbf();
  node.behave({ kind: 'status', status: 500 }, 'alpha');
  const specs = ['first', 'second'].map((name) => ({ name, as: 'ops', chat: { model: 'alpha/chat-model', prompt: name } }));
  const identities = [{ id: 'ops', kind: 'global', token: `\${TOKEN}` }];
  const { folder } = await aProject({ 'c.yaml': JSON.stringify({ nodes: [node.url], identities, specs }) });
  const { document, view } = await runChecks({
    cluster: join(folder, 'c.yaml'),
    env: { TOKEN: node.globalToken },
    allow: ['spends'],
    specs: ['first', 'second'],
  });
  expect(document.tests?.declared).toMatchObject({ failed: 1, noResult: 1 });
  const [{ id, culprits } = expect.unreachable()] = document.findings;
  const { started } = view.record;
  const waived = (names: string[]) => {
    const waiver = { finding: id, culprits: culprits.map(({ level }) => level), specs: names, reason: 'known', expires: '2999-01-01' };
    const record = { ...view.record, started: { ...started, cluster: { ...started.cluster, waivers: [waiver] } } };
    return assessOnItsDay(record, allChecks).document;
  };
  expect(waived(['first'])).toMatchObject({ exitCode: 2, tests: { declared: { waived: 1, noResult: 1 } } });
  expect(waived(['first', 'second'])).toMatchObject({ exitCode: 0, tests: { declared: { waived: 2 } } });
});
