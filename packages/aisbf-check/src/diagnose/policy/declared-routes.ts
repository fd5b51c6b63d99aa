import { casesWithIds, dataString, directChats, isChat, isFailedCase, isOfCheck, providersOf, unique } from '../../judge/result-queries.js';
import type { JudgedCase, RunView } from '../../judge/run-view.js';
import { specOf } from '../../specs/spec-of.js';
import type { Claim } from '../rule.js';

// A declared route is a model that the user lists in the cluster file because applications call it. A run must show that these routes work,
// so their test cases count more than others. `testCase.cell` says what was tested, and `testCase.verdict` is the result.

/** True if the test case tests what the user declared for a route: its chat, its limits, or its stream. */
export const testsDeclaredRoute = ({ ctx }: RunView, testCase: JudgedCase): boolean =>
  isChat(testCase) ||
  (isOfCheck(testCase, 'streaming') &&
    ctx.cluster.routes.some(({ id, expect }) => id === testCase.cell.route && expect.streaming === true));

/** True if the run is inconclusive unless this test case has a result. That holds for declared routes, and for the user's own tests (specs) of severity error. */
export const mustHaveResult = (view: RunView, testCase: JudgedCase): boolean =>
  testsDeclaredRoute(view, testCase) || specOf(view.ctx.cluster, testCase.cell)?.severity === 'error';

/** True if the chat was not sent because its provider had already failed, and another failure could make the nodes suspend that provider. */
export const isSkippedForProvider = (testCase: JudgedCase): boolean =>
  testCase.verdict.status === 'not-evaluated' && dataString(testCase, 'because') === 'would-trip-cooldown';

/** Returns the ids of the declared routes whose chats may reach one of these providers. */
export function routesReachingProviders(view: RunView, providers: readonly string[]): readonly string[] {
  const chats = directChats(view).filter((chat) => providersOf(chat).some((id) => providers.includes(id)));
  const routeIds = chats.map(({ cell }) => cell.route).filter((id) => id !== undefined);
  return unique(routeIds);
}

/** Raises a claim (a proposed finding) from a warning to an error if it explains why a declared route failed. */
export function withSeverityOfRoutes(view: RunView, claim: Claim): Claim {
  if (claim.finding.severity !== 'warning') return claim;
  const breaksRoute = casesWithIds(view, claim.explains).some((testCase) => isFailedCase(testCase) && testsDeclaredRoute(view, testCase));
  return breaksRoute ? { ...claim, finding: { ...claim.finding, severity: 'error' } } : claim;
}
