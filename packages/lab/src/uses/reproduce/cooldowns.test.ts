import { uniq } from 'es-toolkit';
import { describe, expect, test } from 'vitest';
import { answered } from '../../../../aisbf-check/testing/checks/outcomes.js';
import { type Edit, http, instead } from '../../../../aisbf-check/testing/stored/edits.js';
import { runOf } from '../../../../aisbf-check/testing/stored/incidents.js';
import { failuresOfSpecs, outcomeWithProviders } from './on-files/specs-on-files.js';
import { planReproduction } from './plan-reproduction.js';

const NODES = ['aisbf-1', 'aisbf-2', 'aisbf-3'];
const refusal = answered(500, { detail: 'Error code: 401 - The key has expired.' });
const cooldown = answered(503, { detail: 'Provider temporarily unavailable' });

/** The spec meets a cooldown everywhere, except on the nodes where a provider refuses it first. */
function runWith(refusingNodes: readonly string[]) {
  const isRefused = (node = ''): boolean => refusingNodes.includes(node);
  const edit: Edit = (stored) => {
    const isFirst = isRefused(stored.question.factors.node);
    const edited = instead(http({ chat: true }), isFirst ? refusal : cooldown)(stored);
    return edited && { ...edited, atMs: isFirst ? 0 : 1000 };
  };
  return runOf({ checks: ['specs'], without: ['entry'], edits: [edit] });
}

const nodesOf = (ids: readonly { readonly id: string }[]) => uniq(ids.map(({ id }) => id.split('/')[1]));

describe.each([
  ['that the spec started', ['aisbf-2'], ['aisbf-2']],
  ['that the run found in place', [], NODES],
])('with a cooldown %s', (_name, refusingNodes, defining) => {
  const run = runWith(refusingNodes);

  test(`the failure is that of ${defining.join(', ')}`, () => {
    const onFiles = failuresOfSpecs(run.view, planReproduction(run, { sendsAllSpecs: true }));
    for (const { findings } of [planReproduction(run).recorded, onFiles]) {
      expect(nodesOf(findings.flatMap(({ failures }) => failures))).toEqual(defining);
    }
  });
});

test("a test that met the run's own cooldown counts as replayed once a provider's error is", () => {
  const { view } = runWith(['aisbf-2']);
  const failed = view.cases.filter(({ result }) => result.status === 'fail');
  expect(failed.map((judged) => outcomeWithProviders(view, judged))).toEqual(NODES.map(() => 'replayed'));
});
