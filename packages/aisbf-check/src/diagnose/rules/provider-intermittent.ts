import { partition } from 'es-toolkit';
import { type Exchange, hasResponse } from '../../contracts/exchange.js';
import { failedWith, isFailedCase, probedNodesOf, unique } from '../../judge/result-queries.js';
import type { RunView } from '../../judge/run-view.js';
import { failureText } from '../../model/failure-text.js';
import type { Suspect } from '../../model/finding.js';
import { uncachedChatCommand } from '../describe/follow-up.js';
import { providerControlsOf, providerStatuses, streamControlsOf } from '../facts/controls.js';
import { patternOfSeries, requestSeriesOfComponent } from '../facts/failure-patterns.js';
import { exchangesWith } from '../facts/gateway-responses.js';
import { brokenNodes } from '../facts/node-states.js';
import { commonPermanentCause, directCallsToProvider, isCompleted, providerStatusOf } from '../facts/provider-calls.js';
import { casesExplainedByProvider } from '../facts/provider-effects.js';
import { routesSurviveWithout } from '../facts/rotations.js';
import { nodeSuspect } from '../facts/suspects.js';
import { makeClaim } from '../make-claim.js';
import type { Claim, Rule } from '../rule.js';

/** Only a provider sends such an error message. A proxy between one node and the provider does not. */
const OVERLOADED = /overloaded|over capacity|please (retry|try again)/i;

const nodesIn = (calls: readonly Exchange[]): readonly string[] =>
  unique(calls.flatMap(({ request, http }) => request.factors.node ?? http?.servedBy?.node ?? []));

/** Returns the nodes on which a rotation had to try a second member, and this provider is the only member with failed calls. */
const nodesWithFailover = (view: RunView, provider: string): readonly string[] =>
  probedNodesOf(view).filter((node) =>
    exchangesWith(view, node).some(
      ({ request: { chat }, reading }) =>
        chat?.providers?.includes(provider) === true &&
        reading.meaning.failedOver === true &&
        chat.providers.every((other) => other === provider || directCallsToProvider(view, other).every(isCompleted)),
    ),
  );

/** The provider is no longer the main suspect once this many later calls complete on other nodes. The number depends on the failure. */
const MIN_LATER_COMPLETIONS = { afterStatus: 12, afterNoReply: 3 } as const;

/** True if every unanswered request to the call's node may have gone to this provider. */
const isOnlyHangingProvider = (view: RunView, call: Exchange, provider: string): boolean =>
  (requestSeriesOfComponent(view, 'node', nodesIn([call])[0])?.samples ?? []).every(
    ({ exchange }) => exchange?.lost === undefined || exchange.request.chat?.providers?.includes(provider),
  );

/** The OpenAI client in a node waits at least this long before a retry (docs/internals/aisbf 8). */
const BACKOFF_MS = 350;

/** A node retries plain calls, but not streams. So if a stream failed, slow completions may hide the same failure behind a retry. */
function mayBeRetried(failure: Exchange, later: readonly Exchange[]): boolean {
  const controls = later.filter(({ request }) => request.chat?.variant?.startsWith('control'));
  const durationsMs = controls.map(({ tookMs }) => tookMs);
  const fastestMs = Math.min(...durationsMs);
  const slowCompletions = durationsMs.filter((ms) => ms >= fastestMs + BACKOFF_MS).length;
  return failure.request.chat?.stream === true && slowCompletions > 1;
}

const failsEveryStream = (view: RunView, provider: string): boolean =>
  providerStatuses(streamControlsOf(view)).some((status) => status.provider === provider && status.working.length === 0);

function claimFor(view: RunView, provider: string): readonly Claim[] {
  const series = requestSeriesOfComponent(view, 'provider', provider);
  const calls = (series?.samples ?? [])
    .flatMap(({ exchange }) => exchange ?? [])
    .filter(
      (call) =>
        !brokenNodes(view).has(call.request.factors.node ?? '') && (hasResponse(call) || isOnlyHangingProvider(view, call, provider)),
    );
  const [completed, failures] = partition(calls, isCompleted);
  const [firstFailure] = failures;
  if (firstFailure === undefined || completed.length === 0) return [];
  const failingNodes = unique([...nodesIn(failures), ...nodesWithFailover(view, provider)]);
  const alsoCompletesOnFailingNode = failingNodes.some((node) => nodesIn(completed).includes(node));
  const providerReturnedErrors = failures.every((call) => providerStatusOf(call) >= 500 || providerStatusOf(call) === 429);
  // If no stream completed, the failures follow the kind of request and not time. One server error may still be chance.
  const failsOnlyStreams = failures.every(({ request }) => request.chat?.stream === true) && failsEveryStream(view, provider);
  if (failsOnlyStreams && (failures.length > 1 || !providerReturnedErrors)) return [];
  const isOverloaded = failures.every(({ reading }) => OVERLOADED.test(reading.words));
  // Each sign points to the provider. A single one also fits a fault in one node's link or key, so two are needed.
  const signs = [failingNodes.length > 1, alsoCompletesOnFailingNode, providerReturnedErrors, isOverloaded];
  const hasEnoughSigns = signs.filter(Boolean).length >= 2;
  if (!hasEnoughSigns && !alsoCompletesOnFailingNode) return [];
  // A known cause, such as a rejected key, is not intermittent.
  if (commonPermanentCause(failures) !== undefined) return [];
  const explains = casesExplainedByProvider(view, provider).filter(
    (testCase) =>
      !isFailedCase(testCase) ||
      testCase.basis?.author === 'provider' ||
      failedWith(testCase, 'all-providers-failed') ||
      failures.some(({ request }) => testCase.verdict.evidence.includes(request.key)),
  );
  const failedOnlyOnce = failures.length === 1 && failingNodes.length === 1 && explains.filter(isFailedCase).length <= 1;
  const laterCompletions = completed.filter(
    (call) => call.fromMs > firstFailure.fromMs && !failingNodes.includes(nodesIn([call])[0] ?? ''),
  );
  const isProviderCleared =
    laterCompletions.length >= MIN_LATER_COMPLETIONS[providerReturnedErrors ? 'afterStatus' : 'afterNoReply'] &&
    !mayBeRetried(firstFailure, laterCompletions);
  const [suspectedNode] = failingNodes.length === 1 && !isOverloaded && isProviderCleared ? failingNodes : [];
  const providerOnly: readonly Suspect[] = [{ factor: 'provider', level: provider }];
  const linkSuspects = [...failingNodes.map(nodeSuspect), ...providerOnly];
  const hasStopped = series !== undefined && patternOfSeries(series)?.pattern === 'stopped';
  const repeatedVariant = hasStopped ? 'stopped' : undefined;
  const variant = failedOnlyOnce ? 'once' : repeatedVariant;
  const isCertain = hasEnoughSigns && suspectedNode === undefined;
  const alternativeSuspects = suspectedNode === undefined ? linkSuspects : providerOnly;
  return [
    makeClaim('provider-intermittent', {
      finding:
        suspectedNode === undefined
          ? { id: 'provider-intermittent', variant }
          : { id: 'provider-intermittent', variant: failedOnlyOnce ? 'once-on-a-link' : 'link', values: { node: suspectedNode, provider } },
      isHarmless: routesSurviveWithout(view, provider, new Set()),
      suspects: suspectedNode === undefined ? providerOnly : linkSuspects,
      facts: [
        `${failures.length} of ${calls.length} direct calls failed, the first with "${firstFailure.lost === undefined ? firstFailure.reading.meaning.detail : failureText(firstFailure.lost)}"`,
        `${provider} failed through ${failingNodes.join(', ')}, and completed through ${nodesIn(completed).join(', ')}`,
        ...(suspectedNode === undefined
          ? []
          : [`${laterCompletions.length} later calls through other nodes completed; ${suspectedNode} got no more, to avoid a cooldown`]),
      ],
      next: uncachedChatCommand(view, firstFailure.request),
      explains,
      ...(isCertain ? {} : { attribution: 'ambiguous', rivals: [alternativeSuspects] }),
      comparedWith: 'same-checks',
    }),
  ];
}

/** After one failure, the run stops calling the provider through that node, so a lack of later completions there is no evidence. */
export const providerIntermittent: Rule = {
  id: 'provider-intermittent',
  propose(view) {
    if (!view.cells.some(isFailedCase)) return [];
    const providers = unique(providerControlsOf(view).map(({ provider }) => provider));
    return providers.flatMap((provider) => claimFor(view, provider));
  },
};
