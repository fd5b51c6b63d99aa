import { describe, expect, it } from 'vitest';
import type { Fault } from '../../../packages/lab/src/faults/define-fault.js';
import { allFaults } from '../../../packages/lab/src/faults/registry.js';
import { labSpec } from '../../../packages/lab/src/spec/lab-spec.js';
import { seededRandom } from '../../../packages/lab/src/spec/seeded-random.js';
import { startLab } from '../../../packages/lab/src/start-lab.js';
import { keptRecord } from '../../support/kept-record.js';
import { drawSample, sampleText } from '../../support/sample.js';
import { diagnoseLab, scenarioSeed } from '../clusters/diagnose-lab.js';

/**
 * These faults change their meaning if they are injected twice. A second stale configuration undoes the first one's change to the MySQL
 * row. With two providers down, a rotation over only those is no longer covered. A second exchange of tokens passes on or undoes the first.
 */
const ONCE_ONLY: readonly string[] = ['node-stale-user-config', 'provider-down-covered', 'tokens-exchanged'];

/** With 2 faulty nodes, 3 healthy ones remain. */
const NODES = 5;
const spec = labSpec({ nodes: NODES });
const seed = scenarioSeed();
const random = seededRandom(seed);

const oneOf = <T>(from: readonly T[]): T | undefined => from[Math.floor(random() * from.length)];

const isAutoselect = (route: string | undefined): boolean => route === 'chat-default' || route === 'coding-default';

/** Draws two targets of a fault. If a target is a node and a provider, both targets have the same provider. */
function twoTargets(fault: Fault): readonly string[] {
  const all = fault.targets(spec);
  const first = oneOf(all);
  const [, provider] = first?.split('/') ?? [];
  const others = all.filter((target) => target !== first && target.split('/')[1] === provider);
  // The lab has two autoselects. If both are gone, no node has any, and that is the finding configuration-empty.
  const second = oneOf(isAutoselect(first) ? others.filter((target) => !isAutoselect(target)) : others);
  return first === undefined || second === undefined ? [] : [first, second];
}

const SAMPLE = 2;
const possible = allFaults
  .filter(({ id, waits }) => !waits && !ONCE_ONLY.includes(id))
  .map((fault) => [fault.id, twoTargets(fault).map((target) => `${fault.id}:${target}`)] as const)
  .filter(([, faults]) => faults.length === 2);
const cases = drawSample(possible, SAMPLE, seed);

interface Blame {
  readonly symptom: string | null;
  readonly layer: string | null;
  readonly fix: string | null;
  readonly culprits: readonly { readonly factor: string; readonly level: string }[];
}

/** Lists each suspect with its diagnosis, so that one finding with two suspects equals two findings with one each. */
function blamesOf(found: readonly Blame[]): readonly string[] {
  const blames = found.flatMap(({ symptom, layer, fix, culprits }) =>
    culprits.map(({ factor, level }) => [symptom, layer, fix, `${factor} ${level}`].join(', ')),
  );
  return [...new Set(blames)].toSorted();
}

describe(`the same fault at two targets (${sampleText(cases.length, possible.length, seed)})`, () => {
  it.each(cases)('%s is found at both, with no false positive', async (_id, faults) => {
    await using lab = await startLab({ nodes: NODES, engine: 'native', faults, disguise: { seed } });
    const { findings, exitCode } = await diagnoseLab(lab, await keptRecord(faults, lab.internals.expected));
    expect(blamesOf(findings)).toEqual(blamesOf(lab.internals.expected));
    expect(findings.length).toBeLessThanOrEqual(lab.internals.expected.length);
    expect(exitCode).toBe(Math.max(...lab.internals.expected.map((one) => one.exitCode)));
  });
});

describe('the same fault on every node', () => {
  // The faults are not proven, because the proof of a node's fault may need a healthy node for comparison.
  const onEveryNode = async (id: string) => {
    const lab = await startLab({ nodes: 3, engine: 'native', disguise: { seed } });
    const fault = allFaults.find((one) => one.id === id);
    for (const node of lab.spec.nodes) await fault?.on(lab, node.id).inject();
    return lab;
  };

  it.each([
    ['node-rate-limits', 'every-node-rate-limits', 'setting client_rate_limiting', null],
    ['node-flaps', 'every-node-drops-connections', 'everything *', 'infrastructure'],
    ['node-errors', 'every-chat-fails', 'everything *', 'infrastructure'],
  ])('%s is not attributed to a single node, but reported as %s', async (fault, id, suspect, fix) => {
    await using lab = await onEveryNode(fault);
    const { findings } = await diagnoseLab(lab);
    expect(
      findings.map((one) => ({ id: one.id, culprits: one.culprits.map(({ factor, level }) => `${factor} ${level}`), fix: one.fix })),
    ).toEqual([{ id, culprits: [suspect], fix }]);
  });
});
