import { describe, expect, it } from 'vitest';
import { startLab } from '../../../packages/lab/src/api/start-lab.js';
import { allFaults } from '../../../packages/lab/src/faults/registry.js';
import { SMALL_LAB } from '../../../tools/invent/small-lab.js';
import { diagnoseBriefly, diagnoseLab } from '../../diagnosis/clusters/diagnose-lab.js';
import { keptRecord } from '../../support/kept-record.js';
import { SEED } from '../../support/seed.js';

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

describe('two faults at once', () => {
  it.each([{ nodes: 3, faults: ['node-lacks-rotation:aisbf-1', 'token-scope-mcp:bob'] }])(
    '$faults are both found, with no false positive',
    async ({ nodes, faults }) => {
      await using lab = await startLab({ nodes, engine: 'native', faults, disguise: { seed: SEED } });
      const { findings, exitCode } = await diagnoseLab(lab, await keptRecord(faults, lab.internals.expected));
      expect(blamesOf(findings)).toEqual(blamesOf(lab.internals.expected));
      expect(findings.length).toBeLessThanOrEqual(lab.internals.expected.length);
      expect(exitCode).toBe(Math.max(...lab.internals.expected.map((one) => one.exitCode)));
    },
  );
});

describe('the same fault on every node', () => {
  // The faults are not proven, because the proof of a node's fault may need a healthy node for comparison.
  const onEveryNode = async (id: string) => {
    const lab = await startLab({ ...SMALL_LAB, disguise: { seed: SEED } });
    const fault = allFaults.find((one) => one.id === id);
    for (const node of lab.spec.nodes) await fault?.on(lab, node.id).inject();
    return lab;
  };

  it.each([
    ['node-flaps', 'every-node-drops-connections', 'everything *', 'infrastructure'],
    ['node-errors', 'every-chat-fails', 'everything *', 'infrastructure'],
  ])('%s is not attributed to a single node, but reported as %s', async (fault, id, suspect, fix) => {
    await using lab = await onEveryNode(fault);
    const { findings } = await diagnoseBriefly(lab);
    expect(
      findings.map((one) => ({ id: one.id, culprits: one.culprits.map(({ factor, level }) => `${factor} ${level}`), fix: one.fix })),
    ).toEqual([{ id, culprits: [suspect], fix }]);
  });
});
