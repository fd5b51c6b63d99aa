import { expect, test } from 'vitest';
import { labSpec } from '../../packages/lab/src/topology/lab-spec.js';
import { minimiseReproduction } from '../../packages/lab/src/uses/reproduce/minimise.js';

const spec = labSpec({ nodes: 2 });
const shape = { spec, undeclared: [], upstreamHeader: true, madeUp: [] };

test('a lab that does not start ends the minimisation with its error, and the reproduction stays whole', async () => {
  const lines: string[] = [];
  const notInstalled = { ...shape, spec: { ...spec, release: '0.0.1' } };
  const options = { engine: 'native', nodeKind: 'real', withinMs: 600_000, byFinding: true } as const;
  const minimal = await minimiseReproduction(notInstalled, { faults: [] }, [], ['node-health', 'identities'], options, (line) =>
    lines.push(line),
  );
  expect(lines).toEqual([expect.stringMatching(/^stopped minimising.*Failed to start the lab: /)]);
  expect(minimal.checks).toEqual(['node-health', 'identities']);
  expect(minimal.spec.nodes).toEqual(spec.nodes);
});
