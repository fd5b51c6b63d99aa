import { uniq } from 'es-toolkit';
import { directChats, failedWith, hasCode, isPassedCase, probedNodesOf, providersOf } from '../../judge/result-queries.js';
import type { JudgedCase, RunView } from '../../judge/run-view.js';
import { plural } from '../../model/plural.js';
import { type ClaimParts, makeClaim } from '../claims/make-claim.js';
import { balancerReadsExplainedBy, isBlockedByOtherFailure } from '../facts/consequences.js';
import { providerControlsOf } from '../facts/controls.js';
import { errorResponsesOf } from '../facts/error-responses.js';
import { brokenNodes, timedOut } from '../facts/node-states.js';
import { commonStatusOf, failedCallsTo } from '../facts/provider-calls.js';
import { providerStatuses } from '../facts/provider-status.js';
import { majorityErrorClass } from '../facts/stated-error.js';
import { wholeClusterSuspect } from '../facts/suspects.js';
import { quoteResponses } from '../phrases/quote-responses.js';
import { joinAllNames, joinNamesShort } from '../phrases/suspect-names.js';
import type { Claim, Rule } from '../rule.js';
import { failingProvidersClaim } from './provider-failures.js';

const FAILURE_CODES = [
  'internal-error',
  'upstream-failed',
  'all-providers-failed',
  'gateway-error',
  'unexpected-status',
  'garbage',
] as const satisfies readonly string[];

const exceedsLatencyLimit = (judged: JudgedCase): boolean => failedWith(judged, 'too-slow');

/** True if the chat timed out or exceeded its route's latency limit. Nodes that wait for a dependency can cause either. */
const isSlowOrTimedOut = (judged: JudgedCase): boolean => timedOut(judged) || exceedsLatencyLimit(judged);

const isFailure = (judged: JudgedCase): boolean => failedWith(judged, ...FAILURE_CODES) || isSlowOrTimedOut(judged);

function variantFor(view: RunView, failures: readonly JudgedCase[]): 'server-error' | 'hangs' | 'no-connection' | 'api-key' | undefined {
  if (failures.every((judged) => failedWith(judged, 'internal-error'))) return 'server-error';
  if (failures.every(isSlowOrTimedOut)) return 'hangs';
  const errorClass = majorityErrorClass(errorResponsesOf(view, failures))?.id;
  if (errorClass === 'credentials') return 'api-key';
  return errorClass === 'no-connection' ? errorClass : undefined;
}

/** All providers may have failed at once. Internal errors of nodes rule that out. */
function alternativeSuspects(
  variant: ReturnType<typeof variantFor>,
  providers: readonly string[],
): Pick<ClaimParts, 'attribution' | 'rivals'> {
  if (variant === 'server-error') return {};
  return { attribution: 'aliased', rivals: [providers.map((provider) => ({ factor: 'provider', level: provider }))] };
}

/**
 * Providers that return different errors have faults of their own, so each is named with its error and its advice. The finding stays
 * one, because it alone says that no chat works.
 */
function wordingForDifferentErrors(view: RunView): Pick<ClaimParts, 'finding' | 'facts'> | undefined {
  const failing = providerStatuses(providerControlsOf(view))
    .map((status) => ({ ...status, errors: failedCallsTo(view, status.provider) }))
    .filter(({ errors }) => errors.length > 0);
  if (uniq(failing.map(({ errors }) => commonStatusOf(errors))).length < 2) return undefined;
  // Each provider has its own status for a wrong key, for example.
  const [errorClass = 'unknown', ...otherClasses] = uniq(failing.map(({ errors }) => majorityErrorClass(errors)?.id));
  if (errorClass !== 'unknown' && otherClasses.length === 0) return undefined;
  const providers = failing.map(({ provider }) => provider);
  const advice = failing.map((status) => failingProvidersClaim(view, [status], new Set(providers)).finding.firstCheck).join(' ');
  return {
    finding: { id: 'every-chat-fails', variant: 'different-errors', values: { providers: joinNamesShort(providers), advice } },
    facts: failing.map(({ provider, errors }) => `${provider}: ${quoteResponses(errors)}`),
  };
}

/** The declared chats wait for their control chats, so no test case fails if all of those hang. */
function claimsForHangingControls(view: RunView, healthyNodes: readonly string[]): readonly Claim[] {
  const controls = providerControlsOf(view).filter(({ node }) => healthyNodes.includes(node));
  const providers = uniq(controls.map(({ provider }) => provider)).toSorted();
  const doAllHang = controls.every(({ outcome }) => typeof outcome === 'object' && outcome.code === 'no-answer');
  if (!doAllHang || providers.length < 2 || uniq(controls.map(({ node }) => node)).length < healthyNodes.length) return [];
  return [
    makeClaim('every-chat-fails', {
      finding: { id: 'every-chat-fails', variant: 'hangs' },
      suspects: [wholeClusterSuspect],
      facts: [`${plural(controls.length, 'chat')} with ${joinAllNames(providers)} timed out, and none completed on any node`],
      explains: view.cases.filter((judged) => timedOut(judged) || isBlockedByOtherFailure(judged)),
      comparedWith: 'same-checks',
      ...alternativeSuspects('hangs', providers),
    }),
  ];
}

function propose(view: RunView): readonly Claim[] {
  const faultyNodes = brokenNodes(view);
  const healthyNodes = probedNodesOf(view).filter((node) => !faultyNodes.has(node));
  const chats = directChats(view).filter(({ test }) => healthyNodes.includes(test.node ?? ''));
  const failures = chats.filter(isFailure);
  const failuresWithOneProvider = failures.filter((judged) => providersOf(judged).length === 1);
  const providers = uniq(failuresWithOneProvider.flatMap(providersOf));
  const failsOnEveryNode = healthyNodes.length > 0 && healthyNodes.every((node) => failures.some(({ test }) => test.node === node));
  // If this run cannot reach MySQL or Redis either, that already explains the failures.
  if (chats.some(isPassedCase) || view.cases.some((judged) => hasCode(judged, 'store-unreachable'))) return [];
  if (!failsOnEveryNode || providers.length < 2) return claimsForHangingControls(view, healthyNodes);
  // If all chats complete but exceed their latency limit, the finding about slow nodes covers them.
  if (failures.every(exceedsLatencyLimit)) return [];
  const variant = variantFor(view, failures);
  return [
    makeClaim('every-chat-fails', {
      ...(wordingForDifferentErrors(view) ?? { finding: { id: 'every-chat-fails', variant }, facts: [] }),
      suspects: [wholeClusterSuspect],
      explains: [
        ...view.cases.filter((judged) => isFailure(judged) && (judged.test.route !== undefined || isSlowOrTimedOut(judged))),
        ...view.cases.filter(isBlockedByOtherFailure),
        ...balancerReadsExplainedBy(view, healthyNodes),
      ],
      comparedWith: 'same-checks',
      ...alternativeSuspects(variant, providers),
    }),
  ];
}

/** One common cause is more likely than a separate fault in every provider. */
export const everyChatFails: Rule = { id: 'every-chat-fails', propose };
