import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { requiredChecks } from '../../../packages/aisbf-check/src/diagnose/policy/exit-code.js';
import { type RunChecksOptions, runChecks, subjectOf } from '../../../packages/aisbf-check/src/run/run-checks.js';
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
  const { document, view } = await runChecks({ cluster: join(folder, 'c.yaml'), env: { TINY_TOKEN }, ...options });
  const failing = document.findings.filter(({ waived, severity }) => waived === null && severity !== 'warning');
  return { ...document, view, failing: failing.map(({ id, evidence }) => `${id}: ${evidence.facts[0]}`).join('\n') };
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
