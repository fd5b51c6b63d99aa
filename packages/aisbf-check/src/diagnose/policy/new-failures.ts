import { memoize, uniq } from 'es-toolkit';
import { groupedBy, isFailedCase, isPassedCase } from '../../judge/result-queries.js';
import type { JudgedCase, RunView } from '../../judge/run-view.js';
import type { Finding } from '../../model/finding.js';
import { memoizePerObject } from '../../model/once.js';
import { mustHaveResult, wasSpared } from '../claims/declared-routes.js';
import { caseKeyBy } from '../facts/factors.js';
import { isUnrelatedToCluster } from '../facts/missing-results.js';

/** Names a test without its target. */
const testOf = ({ cell }: JudgedCase): string => caseKeyBy(['check', 'identity', 'route', 'part'], cell);

const casesByTest = memoizePerObject((view: RunView) => groupedBy(view.cells, testOf));

/** Which of a broken provider's chats fail, and which are then not sent, differs from run to run. So both count. */
const isBroken = (view: RunView, testCase: JudgedCase): boolean =>
  isFailedCase(testCase) ||
  (!isPassedCase(testCase) && testCase.verdict.status !== 'not-applicable' && !isUnrelatedToCluster(testCase, view));

/** The ids of the nodes of a DNS name change with each rollout, so those nodes have one place. */
const placeOf = ({ ctx }: RunView, { cell }: JudgedCase): string | undefined =>
  ctx.cluster.nodes.find(({ id }) => id === cell.node)?.dns ?? cell.node;

const countNodesAt = (view: RunView, cases: readonly JudgedCase[], place: string | undefined): number =>
  uniq(cases.filter((testCase) => placeOf(view, testCase) === place).map(({ cell }) => cell.node)).length;

/** Returns the tests of a known finding that were not broken in the baseline. */
export function newFailuresOf(view: RunView, finding: Finding, cases: readonly JudgedCase[], earlier: RunView): readonly JudgedCase[] {
  const failures = cases.filter(
    (testCase) => isFailedCase(testCase) || (mustHaveResult(view, testCase) && isBroken(view, testCase) && !wasSpared(view, testCase)),
  );
  const isIntermittent = finding.pattern !== undefined && finding.pattern !== 'always';
  const blamesNode = finding.culprits.some(({ factor }) => factor === 'node');
  const hadFailuresAt = memoize(
    (place: string | undefined) =>
      countNodesAt(view, failures, place) <=
      countNodesAt(
        earlier,
        earlier.cells.filter((one) => isBroken(earlier, one)),
        place,
      ),
  );
  return [...groupedBy(failures, testOf)].flatMap(([test, ofTest]) => {
    const before = casesByTest(earlier).get(test) ?? [];
    const broken = before.filter((testCase) => isBroken(earlier, testCase));
    const passedNowhere = !before.some(isPassedCase);
    const isKnown = (failure: JudgedCase): boolean => {
      const place = placeOf(view, failure);
      // Chance decides which of the balancer's requests meet a broken node.
      if (place === undefined && (broken.length > 0 || (blamesNode && failure.cell.entry === 'balancer'))) return true;
      if (broken.length > 0 && passedNowhere) return true;
      if (countNodesAt(view, ofTest, place) <= countNodesAt(earlier, broken, place)) return true;
      // The baseline may be older than a built-in test, and an intermittent fault meets other probes each time.
      return !mustHaveResult(view, failure) && (passedNowhere || (isIntermittent && hadFailuresAt(place)));
    };
    return ofTest.filter((failure) => !isKnown(failure));
  });
}
