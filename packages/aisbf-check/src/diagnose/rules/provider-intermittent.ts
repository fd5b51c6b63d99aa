import { partition, uniq } from 'es-toolkit';
import { type Exchange, hasResponse } from '../../contracts/exchange.js';
import { dataString, failedWith, isFailedCase } from '../../judge/result-queries.js';
import type { RunView } from '../../judge/run-view.js';
import { failureText } from '../../model/failure-text.js';
import type { Suspect } from '../../model/finding.js';
import { makeClaim } from '../claims/make-claim.js';
import { providerControlsOf, streamControlsOf, wentIntoCooldown } from '../facts/controls.js';
import { patternOfSeries, requestSeriesOfComponent } from '../facts/failure-patterns.js';
import { brokenNodes } from '../facts/node-states.js';
import { commonPermanentCause, isCompleted, providerStatusOf } from '../facts/provider-calls.js';
import { casesExplainedByProvider } from '../facts/provider-effects.js';
import { failuresOfBrokenModels } from '../facts/provider-failures.js';
import { providerStatuses } from '../facts/provider-status.js';
import { isWrongSettingRuledOut } from '../facts/responding-providers.js';
import { routesSurviveWithout } from '../facts/rotations.js';
import { nodeSuspect } from '../facts/suspects.js';
import { uncachedChatCommand } from '../phrases/safe-commands.js';
import type { Claim, Rule } from '../rule.js';

const nodesIn = (calls: readonly Exchange[]): readonly string[] =>
  uniq(calls.flatMap(({ request, http }) => request.factors.node ?? http?.servedBy?.node ?? []));

/** True if every unanswered request to the call's node may have gone to this provider. */
const isOnlyHangingProvider = (view: RunView, call: Exchange, provider: string): boolean =>
  (requestSeriesOfComponent(view, 'node', nodesIn([call])[0])?.samples ?? []).every(
    ({ exchange }) => exchange?.lost === undefined || exchange.request.chat?.providers?.includes(provider),
  );

const failsEveryStream = (view: RunView, provider: string): boolean =>
  providerStatuses(streamControlsOf(view)).some((status) => status.provider === provider && status.working.length === 0);

/** A known cause, such as a rejected key, is not intermittent, unless controls rule out the node, the user and a change during the run. */
export function hasLastingCause(view: RunView, failures: readonly Exchange[], completed: readonly Exchange[]): boolean {
  const onSameNode = completed.filter(({ request }) => nodesIn(failures).includes(request.factors.node ?? ''));
  const laterAsSameUser = completed.filter(({ request, fromMs }) =>
    failures.some((failure) => failure.toMs <= fromMs && failure.request.factors.identity === request.factors.identity),
  );
  const isRuledOut = [onSameNode, laterAsSameUser].every((controls) => isWrongSettingRuledOut(view, failures, controls));
  return commonPermanentCause(failures) !== undefined && !isRuledOut;
}

function claimFor(view: RunView, provider: string): readonly Claim[] {
  const series = requestSeriesOfComponent(view, 'provider', provider);
  const calls = (series?.samples ?? [])
    .flatMap(({ exchange }) => exchange ?? [])
    .filter(
      (call) =>
        !brokenNodes(view).has(call.request.factors.node ?? '') && (hasResponse(call) || isOnlyHangingProvider(view, call, provider)),
    );
  const brokenModelKeys = new Set(failuresOfBrokenModels(view, provider).map(({ chat }) => chat.request.key));
  const [completed, failures] = partition(
    calls.filter(({ request }) => !brokenModelKeys.has(request.key)),
    isCompleted,
  );
  const [firstFailure] = failures;
  if (firstFailure === undefined || completed.length === 0) return [];
  const failingNodes = nodesIn(failures);
  const alsoCompletesOnFailingNode = failingNodes.some((node) => nodesIn(completed).includes(node));
  const providerReturnedErrors = failures.every((call) => providerStatusOf(call) >= 500 || providerStatusOf(call) === 429);
  // If no stream completed, the failures follow the kind of request and not time. One server error may still be chance.
  const failsOnlyStreams = failures.every(({ request }) => request.chat?.stream === true) && failsEveryStream(view, provider);
  if (failsOnlyStreams && (failures.length > 1 || !providerReturnedErrors)) return [];
  // Failures on some nodes and completions on others are the matter of the rule `provider`.
  if (!alsoCompletesOnFailingNode) return [];
  if (hasLastingCause(view, failures, completed)) return [];
  const cases = casesExplainedByProvider(view, provider).filter(({ result }) => !brokenModelKeys.has(result.evidence[0] ?? ''));
  const explains = cases.filter(
    (judged) =>
      !isFailedCase(judged) ||
      judged.basis?.author === 'provider' ||
      failedWith(judged, 'all-providers-failed') ||
      failures.some(({ request }) => judged.result.evidence.includes(request.key)),
  );
  const failedOnlyOnce =
    failures.length === 1 && failingNodes.length === 1 && explains.filter(isFailedCase).length <= 1 && !wentIntoCooldown(view, provider);
  // The pass `provider-controls` takes the node out again, unless enough calls through the others completed.
  const [suspectedNode] = failingNodes.length === 1 ? failingNodes : [];
  const providerOnly: readonly Suspect[] = [{ factor: 'provider', level: provider }];
  const linkSuspects = [...failingNodes.map(nodeSuspect), ...providerOnly];
  const hasStopped = series !== undefined && patternOfSeries(series)?.pattern === 'stopped';
  const repeatedVariant = hasStopped ? 'stopped' : undefined;
  const variant = failedOnlyOnce ? 'once' : repeatedVariant;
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
      ],
      next: uncachedChatCommand(view, firstFailure.request),
      explains,
      ...(suspectedNode !== undefined && { attribution: 'ambiguous', rivals: [providerOnly] }),
      comparedWith: 'same-checks',
    }),
  ];
}

/** After one failure, the run stops calling the provider through that node, so a lack of later completions there is no evidence. */
export const providerIntermittent: Rule = {
  id: 'provider-intermittent',
  propose(view) {
    // A stream that its provider rate-limits leaves its test case without a result.
    if (!view.cases.some((judged) => isFailedCase(judged) || dataString(judged, 'chat') === 'rate-limited')) return [];
    const providers = uniq(providerControlsOf(view).map(({ provider }) => provider));
    return providers.flatMap((provider) => claimFor(view, provider));
  },
};
