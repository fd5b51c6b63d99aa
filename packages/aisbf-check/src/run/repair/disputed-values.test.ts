import { expect, test } from 'vitest';
import { answered } from '../../../testing/checks/outcomes.js';
import { http, instead, patched } from '../../../testing/stored/edits.js';
import { down, replacing, runOf, storedCluster } from '../../../testing/stored/incidents.js';
import { chooseFindings } from '../../cli/replay/chosen-findings.js';
import { verify } from '../../cli/replay/verify.js';
import type { Assessment } from '../../report/assessment.js';
import { chosenRun, earlierFinding, findingStateIn } from './finding-state.js';

const otherRotations = (number: number, member = 'gamma') =>
  replacing({ node: `aisbf-${number}`, path: '/api/rotations' }, '"alpha"', `"${member}"`);

const withOtherRotationsOn = (numbers: readonly number[], nodeCount = 3) =>
  runOf({
    nodes: storedCluster().nodes.slice(0, nodeCount),
    checks: ['same-inventory'],
    edits: numbers.map((number) => otherRotations(number)),
  });

/** Returns the outcome of the first node's test in `replay`, and the state of the finding. */
function statesOfFirstNode(recorded: Assessment, replay: Assessment) {
  const { cases } = verify(chooseFindings(recorded, {}), [], { recorded, replay });
  const finding = recorded.document.findings.find(({ id }) => id === 'node-config-differs') ?? expect.unreachable();
  return [
    cases.find(({ id }) => id === 'same-inventory/aisbf-1/-/-/-/rotations')?.outcome,
    findingStateIn(chosenRun(replay, replay.document.findings), earlierFinding(finding, recorded)).state,
  ];
}

test.for([
  ['it was repaired', 3, [], 'fixed', 'fixed'],
  ['it was repaired, and another node differs', 3, [3], 'fixed', 'fixed'],
  ['the rollout of its value is complete', 3, [1, 2, 3], 'fixed', 'fixed'],
  ['nothing changed', 3, [1], 'still-fails', 'ongoing'],
  ['its value spread to the majority', 3, [1, 2], 'still-fails', 'untested'],
  ['a third node with its value broke a tie in which neither was blamed', 2, [1, 3], 'fixed', 'fixed'],
] as const)('the first node differed, and %s', ([, nodeCount, later, outcome, state]) => {
  const [recorded, replay] = [withOtherRotationsOn([1], nodeCount), withOtherRotationsOn(later)];
  expect(statesOfFirstNode(recorded, replay)).toEqual([outcome, state]);
});

test('three nodes differed, and the second now agrees with the first, so only the alert about the third stays', () => {
  const recorded = runOf({ checks: ['same-inventory'], edits: [otherRotations(2, 'delta'), otherRotations(3)] });
  expect(statesOfFirstNode(recorded, withOtherRotationsOn([3]))).toEqual(['fixed', 'fixed']);
});

test('the first node was blamed in a tie, because it lacked a needed rotation, and the second now lacks it too', () => {
  const lacksRotations = (number: number) => instead(http({ node: `aisbf-${number}`, path: '/api/rotations' }), answered(200, {}));
  const lacksInRoot = (number: number) =>
    patched(http({ node: `aisbf-${number}`, path: '/' }), ({ body }) => ({ body: JSON.stringify({ ...JSON.parse(body), rotations: [] }) }));
  const lacking = (...numbers: number[]) => numbers.flatMap((number) => [lacksRotations(number), lacksInRoot(number)]);
  const recorded = runOf({ checks: ['same-inventory'], edits: [...lacking(1), down(2)] });
  expect(statesOfFirstNode(recorded, runOf({ checks: ['same-inventory'], edits: lacking(1, 2) }))).toEqual(['still-fails', 'ongoing']);
});
