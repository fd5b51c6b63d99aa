import { describe, expect, it } from 'vitest';
import type { Fault } from '../../../packages/lab/src/faults/define-fault.js';
import { allFaults } from '../../../packages/lab/src/faults/registry.js';
import { labSpec } from '../../../packages/lab/src/spec/lab-spec.js';
import { seededRandom } from '../../../packages/lab/src/spec/seeded-random.js';
import { startLab } from '../../../packages/lab/src/start-lab.js';
import { keptRecord } from '../../support/kept-record.js';
import { drawn, sampleText } from '../../support/sample.js';
import { diagnoseLab, scenarioSeed } from '../clusters/diagnose-lab.js';

/**
 * What is something else a second time. Of one row of MySQL there is one history: the second takes back what the first left. And where two
 * providers are down, a rotation over just those is not covered any more. And what two users exchanged, a second exchange passes on or gives back.
 */
const ONCE_ONLY: readonly string[] = ['node-stale-user-config', 'provider-down-covered', 'tokens-exchanged'];

/** Two of them leave three that are well. */
const NODES = 5;
const spec = labSpec({ nodes: NODES });
const seed = scenarioSeed();
const random = seededRandom(seed);

const oneOf = <T>(from: readonly T[]): T | undefined => from[Math.floor(random() * from.length)];

const isAutoselect = (route: string | undefined): boolean => route === 'chat-default' || route === 'coding-default';

/** Two places of a fault; where a place is a node and a provider, two nodes and the same provider. */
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
const cases = drawn(possible, SAMPLE, seed);

interface Blame {
  readonly symptom: string | null;
  readonly layer: string | null;
  readonly fix: string | null;
  readonly culprits: readonly { readonly factor: string; readonly level: string }[];
}

/** Who is blamed for what. The same of two components is one finding that names both, or one for each. */
function blamesOf(found: readonly Blame[]): readonly string[] {
  const blames = found.flatMap(({ symptom, layer, fix, culprits }) =>
    culprits.map(({ factor, level }) => [symptom, layer, fix, `${factor} ${level}`].join(', ')),
  );
  return [...new Set(blames)].toSorted();
}

describe(`the same fault at two places (${sampleText(cases.length, possible.length, seed)})`, () => {
  it.each(cases)('%s is found at both, and nobody else is blamed', async (_id, faults) => {
    await using lab = await startLab({ nodes: NODES, engine: 'native', faults, disguise: { seed } });
    const { findings, exitCode } = await diagnoseLab(lab, await keptRecord(faults, lab.internals.expected));
    expect(blamesOf(findings)).toEqual(blamesOf(lab.internals.expected));
    expect(findings.length).toBeLessThanOrEqual(lab.internals.expected.length);
    expect(exitCode).toBe(Math.max(...lab.internals.expected.map((one) => one.exitCode)));
  });
});

describe('the same fault on every node', () => {
  // Without a proof: that of a node's fault may need a healthy node beside it.
  const onEveryNode = async (id: string) => {
    const lab = await startLab({ nodes: 3, engine: 'native', disguise: { seed } });
    const fault = allFaults.find((one) => one.id === id);
    for (const node of lab.spec.nodes) await fault?.on(lab, node.id).inject();
    return lab;
  };

  it.each([
    ['node-rate-limits', 'every-node-rate-limits', 'setting client_rate_limiting', 'harness'],
    ['node-flaps', 'every-node-drops-connections', 'everything *', 'infrastructure'],
    ['node-errors', 'every-chat-fails', 'everything *', 'infrastructure'],
  ])('%s is no single node, but %s', async (fault, id, suspect, fix) => {
    await using lab = await onEveryNode(fault);
    const { findings } = await diagnoseLab(lab);
    expect(
      findings.map((one) => ({ id: one.id, culprits: one.culprits.map(({ factor, level }) => `${factor} ${level}`), fix: one.fix })),
    ).toEqual([{ id, culprits: [suspect], fix }]);
  });
});
