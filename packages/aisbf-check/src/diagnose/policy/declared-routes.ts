import { casesNamed, directChats, failed, isChat, isOfCheck, providersOf, text, unique } from '../../judge/result-queries.js';
import type { JudgedCase, RunView } from '../../judge/run-view.js';
import { specOf } from '../../specs/spec-of.js';
import type { Claim } from '../rule.js';

/** True if the test case tests what the user declared for a route: its chat, its limits, or its stream. */
export const testsDeclaredRoute = ({ ctx }: RunView, testCase: JudgedCase): boolean =>
  isChat(testCase) ||
  (isOfCheck(testCase, 'streaming') &&
    ctx.cluster.routes.some(({ id, expect }) => id === testCase.cell.route && expect.streaming === true));

/** True if the run is inconclusive when this test case has no result, even if a warning explains why. */
export const mustHaveResult = (view: RunView, testCase: JudgedCase): boolean =>
  testsDeclaredRoute(view, testCase) || specOf(view.ctx.cluster, testCase.cell)?.severity === 'error';

/** True if the chat was not sent because a provider that it may reach had failed. */
export const isSkippedForProvider = (testCase: JudgedCase): boolean =>
  testCase.verdict.status === 'not-evaluated' && text(testCase, 'because') === 'would-trip-cooldown';

/** Returns the ids of the declared routes whose chats may reach one of these providers. */
export const routesOver = (view: RunView, providers: readonly string[]): readonly string[] =>
  unique(
    directChats(view).flatMap((testCase) =>
      providersOf(testCase).some((id) => providers.includes(id)) ? (testCase.cell.route ?? []) : [],
    ),
  );

/** Raises a warning to an error if it explains why a declared route failed. */
export function withSeverityOfRoutes(view: RunView, claim: Claim): Claim {
  if (claim.finding.severity !== 'warning') return claim;
  const breaksRoute = casesNamed(view, claim.explains).some((testCase) => failed(testCase) && testsDeclaredRoute(view, testCase));
  return breaksRoute ? { ...claim, finding: { ...claim.finding, severity: 'error' } } : claim;
}
