import { memoize, uniq } from 'es-toolkit';
import { isFailedCase, isPassedCase, mapByKnownKey } from '../../judge/result-queries.js';
import type { JudgedCase, RunView } from '../../judge/run-view.js';
import type { Finding } from '../../model/finding.js';
import { memoizePerObject } from '../../model/once.js';
import { mustHaveResult, wasSpared } from '../claims/declared-routes.js';
import { caseKeyBy } from '../facts/factors.js';
import { isUnrelatedToCluster } from '../facts/missing-results.js';

/** Names a test without its target. */
const testOf = ({ test }: JudgedCase): string => caseKeyBy(['check', 'identity', 'route', 'part'], test);

const casesByTest = memoizePerObject((view: RunView) => mapByKnownKey(view.cases, testOf));

/** Which of a broken provider's chats fail, and which are then not sent, differs from run to run. So both count. */
function isBroken(view: RunView, judged: JudgedCase): boolean {
  if (isPassedCase(judged) || judged.result.status === 'not-applicable') return false;
  return isFailedCase(judged) || !isUnrelatedToCluster(judged, view);
}

const lacksRequiredResult = (view: RunView, judged: JudgedCase): boolean =>
  mustHaveResult(view, judged) && isBroken(view, judged) && !wasSpared(view, judged);

/** The ids of the nodes of a DNS name change with each rollout, so those nodes have one place. */
const placeOf = ({ ctx }: RunView, { test }: JudgedCase): string | undefined =>
  ctx.cluster.nodes.find(({ id }) => id === test.node)?.dns ?? test.node;

const countNodesAt = (view: RunView, cases: readonly JudgedCase[], place: string | undefined): number =>
  uniq(cases.filter((judged) => placeOf(view, judged) === place).map(({ test }) => test.node)).length;

/** Returns the tests of a known finding that were not broken in the baseline. */
export function newFailuresOf(view: RunView, finding: Finding, cases: readonly JudgedCase[], earlier: RunView): readonly JudgedCase[] {
  const failures = cases.filter((judged) => isFailedCase(judged) || lacksRequiredResult(view, judged));
  const isIntermittent = finding.pattern !== undefined && finding.pattern !== 'always';
  const blamesNode = finding.culprits.some(({ factor }) => factor === 'node');
  const hadFailuresAt = memoize((place: string | undefined) => {
    const allBroken = earlier.cases.filter((judged) => isBroken(earlier, judged));
    return countNodesAt(view, failures, place) <= countNodesAt(earlier, allBroken, place);
  });
  return [...mapByKnownKey(failures, testOf)].flatMap(([test, ofTest]) => {
    const before = casesByTest(earlier).get(test) ?? [];
    const broken = before.filter((judged) => isBroken(earlier, judged));
    const wasBroken = broken.length > 0;
    const passedNowhere = !before.some(isPassedCase);
    const isKnown = (failure: JudgedCase): boolean => {
      const place = placeOf(view, failure);
      // Chance decides which of the balancer's requests meet a broken node.
      const mayHaveMetBlamedNode = blamesNode && failure.test.entry === 'balancer';
      if (place === undefined && (wasBroken || mayHaveMetBlamedNode)) return true;
      if (wasBroken && passedNowhere) return true;
      if (countNodesAt(view, ofTest, place) <= countNodesAt(earlier, broken, place)) return true;
      if (mustHaveResult(view, failure)) return false;
      // The baseline may be older than a built-in test, and an intermittent fault meets other probes each time.
      return passedNowhere || (isIntermittent && hadFailuresAt(place));
    };
    return ofTest.filter((failure) => !isKnown(failure));
  });
}
