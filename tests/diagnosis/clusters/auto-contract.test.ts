import { expect, it } from 'vitest';
import { startLab } from '../../../packages/lab/src/api/start-lab.js';
import { SMALL_LAB } from '../../../tools/invent/small-lab.js';
import { diagnoseBriefly } from './diagnose-lab.js';

/** Removes the contract and the release from a cluster file. */
const undeclared = (text: string): string => text.replace(/^(contract|release):.*\n/gm, '');

it('among nodes that leave /health open, only the one that requires no token at all is reported', async () => {
  await using lab = await startLab({ ...SMALL_LAB, contract: 'playbook', faults: ['node-auth-off:aisbf-2'] });
  const { findings } = await diagnoseBriefly({ clusterFile: undeclared(lab.clusterFile), env: lab.env });
  expect(findings.map(({ culprits }) => culprits)).toEqual([[{ factor: 'node', level: 'aisbf-2' }]]);
});
