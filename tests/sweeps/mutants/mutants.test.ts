import { execFile } from 'node:child_process';
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { countBy, partition } from 'es-toolkit';
import { expect, onTestFinished, test } from 'vitest';
import { parse, stringify } from 'yaml';
import { allChecks } from '../../../packages/aisbf-check/src/checks/registry.js';
import { contractOf } from '../../../packages/aisbf-check/src/contracts/registry.js';
import { judgeRecord } from '../../../packages/aisbf-check/src/judge/judge.js';
import type { RunEvent } from '../../../packages/aisbf-check/src/record/events.js';
import { recordOf } from '../../../packages/aisbf-check/src/record/reader.js';
import { documentSchema } from '../../../packages/aisbf-check/src/report/document-schema.js';
import { startLab } from '../../../packages/lab/src/api/start-lab.js';
import { seededRandom } from '../../../packages/lab/src/topology/seeded-random.js';
import { observedBriefly } from '../../support/observed-briefly.js';
import { SEED } from '../../support/seed.js';
import { meaningMutants, SPLIT_REPLY, withoutQuotes } from './meaning-mutants.js';
import { assertedValues, withChangedValue } from './response-mutants.js';
import { specMutants, type WrittenSpec } from './spec-mutants.js';

const ROOT = fileURLToPath(new URL('../../..', import.meta.url));
/** Another built checkout can be measured with the same mutants. */
const PROGRAM = join(process.env['AISBF_CHECK_CHECKOUT'] ?? ROOT, 'packages/aisbf-check/bin/aisbf-check.js');
const EXAMPLES = 'examples/cluster/specs';

const read = (path: string): string => readFileSync(join(ROOT, path), 'utf8');
const blocksOf = (page: string) =>
  [...read(page).matchAll(/^```yaml\n(.*?)^```$/gms)].map(([, block = '']) => block).filter((block) => /^- name:/m.test(block));

const originals = [
  ...['README.md', 'docs/specs.md', 'docs/recipes.md', 'docs/compare-nodes.md'].flatMap(blocksOf),
  read('tests/sweeps/mutants/agent.yaml'),
  ...readdirSync(join(ROOT, EXAMPLES)).map((file) => read(`${EXAMPLES}/${file}`)),
].flatMap((text): WrittenSpec[] => {
  // Longer time limits keep the originals green on a busy machine, and polling would only delay the mutants.
  const relaxed = text.replaceAll(/(max\w+Ms): \d+/g, '$1: 60000').replaceAll(/^ +within: .*\n/gm, '');
  // The lab's test user has no model, and an empty list has no field to misspell or change.
  const file = parse(relaxed.replace(/as: probe(\n +request: GET ).*\/models(?=\n +expect: \{ schema)/, 'as: ops$1/api/v1/models'));
  return Array.isArray(file) ? file : file.specs.map((spec: WrittenSpec) => ({ ...file.defaults, ...spec }));
});

const script = [
  SPLIT_REPLY,
  { when: { contains: 'both orders' }, toolCalls: [{ name: 'get_order' }, { name: 'get_order' }] },
  { when: { contains: 'Has order 4711 shipped', turn: 2 }, text: 'It has shipped.' },
  { when: { contains: 'order 4711' }, toolCall: { name: 'get_order', arguments: { id: 4711 } } },
  { when: { contains: 'return an order' }, text: 'Within 30 days.' },
  { when: { contains: 'status as JSON' }, json: { status: 'shipped' } },
  { when: { contains: 'Classify' }, json: { topic: 'shipping' } },
  // Like a real provider, the fake one gives the expected embedding only for the model that it has.
  { when: { model: 'embed' }, embedding: { size: 768 } },
  { embedding: { size: 1 } },
];

/** Returns the outcome of a mutant by its id: `fail`, `warning`, `no result`, or else `pass`. */
function outcomesIn(stdout: string): (id: string) => string {
  const { specs = [] } = documentSchema.parse(JSON.parse(stdout));
  return (id) => {
    const own = specs.filter(({ name }) => name === id || name.startsWith(`${id} `));
    if (own.some(({ status }) => status === 'fail')) return 'fail';
    if (own.some(({ warnings }) => warnings !== undefined)) return 'warning';
    return own.every(({ status }) => status === 'pass') ? 'pass' : 'no result';
  };
}

test('no mutant of a recipe or an example passes without a warning', async () => {
  await using lab = await startLab({ nodes: 2, engine: 'native', script });
  const cwd = mkdtempSync(join(tmpdir(), 'aisbf-check-mutants-'));
  onTestFinished(() => rmSync(cwd, { recursive: true }));
  writeFileSync(join(cwd, 'aisbf-check.yaml'), `${observedBriefly(lab.clusterFile)}specs: [specs/]\n`);
  writeFileSync(join(cwd, 'request.json'), read('tests/sweeps/mutants/request.json'));
  const run = (...args: readonly string[]) =>
    new Promise<{ stdout: string; stderr: string }>((resolve) => {
      const options = { cwd, env: { ...process.env, ...lab.env }, maxBuffer: 2 ** 28 };
      execFile(process.execPath, [PROGRAM, ...args, '--json'], options, (_exit, stdout, stderr) => resolve({ stdout, stderr }));
    });
  const diagnose = (specs: readonly { id: string; spec: WrittenSpec }[], ...args: readonly string[]) => {
    rmSync(join(cwd, 'specs'), { recursive: true, force: true });
    mkdirSync(join(cwd, 'specs'));
    for (const { id, spec } of specs) {
      const target = 'as' in spec ? { on: JSON.stringify(spec).includes('sameOnAllNodes') ? 'nodes' : 'aisbf-1' } : {};
      writeFileSync(join(cwd, `specs/${id}.yaml`), withoutQuotes(stringify([{ ...spec, ...target, name: `${id} ${spec['name']}` }])));
    }
    return run('diagnose', '--check', 'specs', '--allow', 'spends,mutates,harm', ...args);
  };
  const results: { kind: string; change: string; outcome: string }[] = [];

  const controls = originals.map((spec, index) => ({ id: `original-${index}`, spec }));
  const healthy = await diagnose(controls, '--record', 'healthy.ndjson');
  expect(healthy.stdout, healthy.stderr).not.toBe('');
  expect(JSON.parse(healthy.stdout)).toMatchObject({ verdict: 'pass', findings: [] });

  const events: RunEvent[] = readFileSync(join(cwd, 'healthy.ndjson'), 'utf8')
    .trim()
    .split('\n')
    .map((line) => JSON.parse(line));
  const view = judgeRecord(recordOf(events), allChecks, contractOf);
  // On 2 nodes each step has one target, so the evidence of a test lists one request for each step.
  const keyOf = (name: string, step: number) => view.cases.find(({ test }) => test.part === name)?.result.evidence[step];
  const asserted = (view.ctx.cluster.specs ?? []).map((spec) =>
    assertedValues(spec).map(({ step, expected }) => ({ name: spec.name, key: keyOf(spec.name, step), expected })),
  );
  for (let round = 0; ; round++) {
    const changes = asserted.flatMap((values) => values[round] ?? []);
    if (changes.length === 0) break;
    const changed = events.map((event) => {
      if (event.type !== 'observed') return event;
      const change = changes.find(({ key }) => key === event.observation.question.key);
      return change ? { ...event, observation: withChangedValue(event.observation, change.expected) } : event;
    });
    writeFileSync(join(cwd, 'changed.ndjson'), changed.map((event) => `${JSON.stringify(event)}\n`).join(''));
    const outcomeOf = outcomesIn((await run('judge', 'changed.ndjson')).stdout);
    results.push(
      ...changes.map(({ name, expected }) => ({ kind: 'response', change: `${name}: ${expected.kind}`, outcome: outcomeOf(name) })),
    );
  }

  const random = seededRandom(SEED);
  const mutants = originals
    .flatMap((spec) => [...specMutants(spec, random), ...meaningMutants(spec, random)])
    .map((mutant, index) => ({ ...mutant, id: `mutant-${index}` }));
  // A spec that calls a route vouches for its name. So a refusal must not run beside a mutant that drew the same typo.
  for (const group of partition(mutants, ({ spec }) => JSON.stringify(spec).includes('"refused":'))) {
    let accepted = group;
    let output = await diagnose(accepted);
    while (output.stdout === '') {
      const { stderr } = output;
      const left = accepted.filter(({ id }) => !stderr.includes(`${id}.yaml:`));
      expect(left.length, stderr).toBeLessThan(accepted.length);
      accepted = left;
      output = await diagnose(accepted);
    }
    const outcomeOf = outcomesIn(output.stdout);
    results.push(...group.map((mutant) => ({ ...mutant, outcome: accepted.includes(mutant) ? outcomeOf(mutant.id) : 'refused' })));
  }

  const counts = countBy(results, ({ kind, outcome }) => `${kind}: ${outcome}`);
  process.stdout.write(`${results.length} mutants of ${originals.length} specs:\n${stringify(counts, { sortMapEntries: true })}`);
  expect(results.filter(({ outcome }) => outcome === 'pass').map(({ change }) => change)).toEqual([]);
  expect(results.filter(({ outcome }) => outcome === 'no result').length).toBeLessThan(results.length / 10);
});
