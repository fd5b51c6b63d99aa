import { expect, test } from 'vitest';
import { replacing, runOf, storedCluster } from '../../../testing/stored/incidents.js';
import { chooseFindings } from '../../cli/replay/chosen-findings.js';
import { verify } from '../../cli/replay/verify.js';
import { chosenRun, earlierFinding, findingStateIn } from './finding-state.js';

const withOtherRotationsOn = (numbers: readonly number[], nodeCount = 3) =>
  runOf({
    nodes: storedCluster().nodes.slice(0, nodeCount),
    checks: ['same-inventory'],
    edits: numbers.map((number) => replacing({ node: `aisbf-${number}`, path: '/api/rotations' }, '"alpha"', '"gamma"')),
  });

test.for([
  ['it was repaired', 3, [], 'fixed', 'fixed'],
  ['it was repaired, and another node differs', 3, [3], 'fixed', 'fixed'],
  ['the rollout of its value is complete', 3, [1, 2, 3], 'fixed', 'fixed'],
  ['nothing changed', 3, [1], 'still-fails', 'ongoing'],
  ['its value spread to the majority', 3, [1, 2], 'still-fails', 'untested'],
  ['a third node with its value broke the tie', 2, [1, 3], 'still-fails', 'untested'],
] as const)('the first node differed, and %s', ([, nodeCount, later, outcome, state]) => {
  const [recorded, replay] = [withOtherRotationsOn([1], nodeCount), withOtherRotationsOn(later)];
  const { cases } = verify(chooseFindings(recorded, {}), [], { recorded, replay });
  expect(cases.find(({ id }) => id === 'same-inventory/aisbf-1/-/-/-/rotations')?.outcome).toBe(outcome);
  const finding = earlierFinding(recorded.document.findings[0] ?? expect.unreachable(), recorded);
  expect(findingStateIn(chosenRun(replay, replay.document.findings), finding).state).toBe(state);
});
