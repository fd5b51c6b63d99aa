import { type Exchange, hasResponse } from '../../contracts/exchange.js';
import { groupedBy, nodesOf, plural, providersOf, unique } from '../../judge/result-queries.js';
import type { RunView } from '../../judge/run-view.js';
import type { CaseId } from '../../model/case-id.js';
import { destinationName } from '../../model/key.js';
import { sentIn } from '../describe/expectation.js';
import { repeatChat } from '../describe/failed-request.js';
import { inTheirWords } from '../describe/in-their-words.js';
import { failingNodes } from '../facts/node-states.js';
import { isCompleted } from '../facts/provider-calls.js';
import { casesExplainedByProvider } from '../facts/provider-effects.js';
import { routesSurviveWithout } from '../facts/rotations.js';
import { makeClaim } from '../make-claim.js';
import { isSkippedForProvider, mustHaveResult, routesOver } from '../policy/declared-routes.js';
import type { Claim } from '../rule.js';
import { specCases } from '../specs/spec-cases.js';

/** A chat that the node rejects before it calls the provider skips no route. */
function mayHaveHarmed(call: Exchange): boolean {
  return call.http === undefined ? call.lost !== 'observer' : call.reading.meaning.reachedProvider && !isCompleted(call);
}

const nodesIn = (calls: readonly Exchange[]): readonly string[] => unique(calls.map(({ request }) => destinationName(request.to)));

function claimFor(view: RunView, provider: string, calls: readonly Exchange[], broken: ReadonlySet<string>): Claim {
  const failures = calls.filter(mayHaveHarmed);
  const nodes = nodesIn(failures);
  const workingNodes = nodesIn(calls.filter(isCompleted));
  const lost = failures.flatMap((failure) => failure.lost ?? []);
  const [first] = failures;
  const routes = routesOver(view, [provider]);
  const specs = specCases(view).filter((testCase) => isSkippedForProvider(testCase) && providersOf(testCase).includes(provider));
  const where =
    nodes.length > 1 && nodes.length === nodesOf(view).length
      ? 'every node'
      : nodes.length === 1
        ? nodes.join()
        : plural(nodes.length, 'node');
  return makeClaim('skipped-routes', {
    finding: { id: 'provider-probe-fails', values: { where } },
    isHarmless:
      routesSurviveWithout(view, provider, broken) && specs.every((testCase) => providersOf(testCase).some((id) => !broken.has(id))),
    suspects: [{ factor: 'provider', level: provider }],
    facts: [
      `${failures.length} of ${plural(calls.length, 'direct chat')} over ${provider} failed, on ${nodes.join(', ')}`,
      ...(lost.length < failures.length ? [`responses: ${inTheirWords(failures.filter(hasResponse))}`] : []),
      ...(lost.length > 0 ? [`${lost.length} got no response (${unique(lost).join(', ')})`] : []),
      ...(workingNodes.length > 0 ? [`it completed on ${workingNodes.join(', ')}`] : []),
      ...(routes.length > 0 ? [`declared routes that depend on it: ${routes.join(', ')}`] : []),
    ],
    next: first && repeatChat(view, first.request),
    explains: casesExplainedByProvider(view, provider).filter(({ verdict }) => verdict.status !== 'fail'),
  });
}

/**
 * A route is skipped after a direct chat over one of its providers has failed. That chat is no test case, so no rule may have named it.
 * This function makes it a finding.
 */
export function claimsForSkippedRoutes(view: RunView, explained: () => ReadonlySet<CaseId>): readonly Claim[] {
  const skipped = view.cells.filter((testCase) => isSkippedForProvider(testCase) && mustHaveResult(view, testCase));
  if (skipped.length === 0) return [];
  const known = explained();
  const providers = new Set(skipped.filter(({ id }) => !known.has(id)).flatMap(providersOf));
  // A node that fails over every provider has its own finding, and says nothing about any of them.
  const direct = sentIn(view).filter(
    ({ request: { chat, to } }) => chat?.kind === 'direct' && to.kind === 'node' && !failingNodes(view).has(to.id),
  );
  const failing = [...groupedBy(direct, ({ request }) => request.factors.provider)].filter(
    ([provider, calls]) => providers.has(provider) && calls.some(mayHaveHarmed),
  );
  const broken = new Set(failing.map(([provider]) => provider));
  return failing.map(([provider, calls]) => claimFor(view, provider, calls, broken));
}
