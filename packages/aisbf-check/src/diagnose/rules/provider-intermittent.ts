import { partition } from 'es-toolkit';
import { type Exchange, hasResponse } from '../../contracts/exchange.js';
import { failed, failedWith, nodesOf, unique } from '../../judge/result-queries.js';
import type { RunView } from '../../judge/run-view.js';
import type { Suspect } from '../../model/finding.js';
import { probeChat } from '../describe/follow-up.js';
import { controlsOf } from '../facts/controls.js';
import { patternOfSeries, seriesAt } from '../facts/failure-patterns.js';
import { exchangesWith } from '../facts/gateway-responses.js';
import { brokenNodes } from '../facts/node-states.js';
import { callsTo, causeIn, isCompleted, providerStatusOf } from '../facts/provider-calls.js';
import { casesExplainedByProvider } from '../facts/provider-effects.js';
import { routesSurviveWithout } from '../facts/rotations.js';
import { nodeSuspect } from '../facts/suspects.js';
import { makeClaim } from '../make-claim.js';
import type { Claim, Rule } from '../rule.js';

/** Only a provider sends these words. A proxy between one node and the provider does not. */
const OVERLOADED = /overloaded|over capacity|please (retry|try again)/i;

const nodesIn = (calls: readonly Exchange[]): readonly string[] =>
  unique(calls.flatMap(({ request, http }) => request.factors.node ?? http?.servedBy?.node ?? []));

/** Returns the nodes on which a rotation failed over, where this provider is the only member that may have caused it. */
const failedOverOn = (view: RunView, provider: string): readonly string[] =>
  nodesOf(view).filter((node) =>
    exchangesWith(view, node).some(
      ({ request: { chat }, reading }) =>
        chat?.providers?.includes(provider) === true &&
        reading.meaning.failedOver === true &&
        chat.providers.every((other) => other === provider || callsTo(view, other).every(isCompleted)),
    ),
  );

/** The number of later completions through other nodes that clear the provider. An error status needs more than a failed connection. */
const MIN_LATER_COMPLETIONS = { afterStatus: 12, afterNoReply: 3 } as const;

/** True if all unanswered requests of the call's node may have gone to this provider. Only then does a hanging call count against it. */
const hangsAlone = (view: RunView, call: Exchange, provider: string): boolean =>
  (seriesAt(view, 'node', nodesIn([call])[0])?.samples ?? []).every(
    ({ exchange }) => exchange?.lost === undefined || exchange.request.chat?.providers?.includes(provider),
  );

/** The OpenAI client in a node waits at least this long before a retry (docs/internals/aisbf 8). */
const BACKOFF_MS = 350;

/** A node retries plain calls, but not streams. So if a stream failed, slow completions may hide the same failure behind a retry. */
function mayBeRetried(failure: Exchange, later: readonly Exchange[]): boolean {
  const times = later.flatMap(({ request, tookMs }) => (request.chat?.variant?.startsWith('control') ? tookMs : []));
  return failure.request.chat?.stream === true && times.filter((ms) => ms >= Math.min(...times) + BACKOFF_MS).length > 1;
}

function claimFor(view: RunView, provider: string): readonly Claim[] {
  const series = seriesAt(view, 'provider', provider);
  const calls = (series?.samples ?? [])
    .flatMap(({ exchange }) => exchange ?? [])
    .filter((call) => !brokenNodes(view).has(call.request.factors.node ?? '') && (hasResponse(call) || hangsAlone(view, call, provider)));
  const [completed, failures] = partition(calls, isCompleted);
  const [first] = failures;
  if (first === undefined || completed.length === 0) return [];
  const failing = unique([...nodesIn(failures), ...failedOverOn(view, provider)]);
  const isMixed = failing.some((node) => nodesIn(completed).includes(node));
  const hasReplied = failures.every((one) => providerStatusOf(one) >= 500 || providerStatusOf(one) === 429);
  const isOverloaded = failures.every(({ reading }) => OVERLOADED.test(reading.words));
  // A single sign also fits a fault in one node's link or key. A known cause, such as a rejected key, is not intermittent.
  const isSure = [failing.length > 1, isMixed, hasReplied, isOverloaded].filter(Boolean).length >= 2;
  if (!(isSure || isMixed) || causeIn(failures) !== undefined) return [];
  const explains = casesExplainedByProvider(view, provider).filter(
    (testCase) =>
      !failed(testCase) ||
      testCase.basis?.author === 'provider' ||
      failedWith(testCase, 'all-providers-failed') ||
      failures.some(({ request }) => testCase.verdict.evidence.includes(request.key)),
  );
  const isOnce = failures.length === 1 && failing.length === 1 && explains.filter(failed).length <= 1;
  const later = completed.filter((call) => call.fromMs > first.fromMs && !failing.includes(nodesIn([call])[0] ?? ''));
  const isProviderCleared =
    later.length >= MIN_LATER_COMPLETIONS[hasReplied ? 'afterStatus' : 'afterNoReply'] && !mayBeRetried(first, later);
  const [node] = failing.length === 1 && !isOverloaded && isProviderCleared ? failing : [];
  const providerOnly: readonly Suspect[] = [{ factor: 'provider', level: provider }];
  const link = [...failing.map(nodeSuspect), ...providerOnly];
  const variant = isOnce ? 'once' : series && patternOfSeries(series)?.pattern === 'stopped' ? 'stopped' : undefined;
  return [
    makeClaim('provider-intermittent', {
      finding:
        node === undefined
          ? { id: 'provider-intermittent', variant }
          : { id: 'provider-intermittent', variant: isOnce ? 'once-on-a-link' : 'link', values: { node, provider } },
      isHarmless: routesSurviveWithout(view, provider, new Set()),
      suspects: node === undefined ? providerOnly : link,
      facts: [
        `${failures.length} of ${calls.length} direct calls failed, the first with "${first.lost ?? first.reading.meaning.detail}"`,
        `${provider} failed through ${failing.join(', ')}, and completed through ${nodesIn(completed).join(', ')}`,
        ...(node === undefined
          ? []
          : [`${later.length} later calls through other nodes completed; ${node} got no more, to avoid a cooldown`]),
      ],
      next: probeChat(view, first.request),
      explains,
      ...(isSure && node === undefined ? {} : { attribution: 'ambiguous', rivals: [node === undefined ? link : providerOnly] }),
      comparedWith: 'same-checks',
    }),
  ];
}

/** Proposes a finding for a provider that fails some calls. The run stops calling it through a node after 1 failure, so that failure alone does not blame the node. */
export const providerIntermittent: Rule = {
  id: 'provider-intermittent',
  propose: (view) =>
    !view.cells.some(failed)
      ? []
      : unique(controlsOf(view).map(({ provider }) => provider)).flatMap((provider) => claimFor(view, provider)),
};
