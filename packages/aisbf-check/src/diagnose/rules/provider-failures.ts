import { difference, uniq } from 'es-toolkit';
import { hasResponse } from '../../contracts/exchange.js';
import { isFailedCase, probedNodesOf, type ResultCode } from '../../judge/result-queries.js';
import type { JudgedCase, RunView } from '../../judge/run-view.js';
import { routesReachingProviders } from '../claims/declared-routes.js';
import { makeClaim } from '../claims/make-claim.js';
import { type MatchedFinding, type NamedFinding, wordingOf } from '../claims/named-finding.js';
import { ambiguousUnlessCalled } from '../claims/unproven-call.js';
import { builtInRejectionsOf } from '../facts/built-in-rejections.js';
import { chatsOf } from '../facts/chats.js';
import { commonPermanentCause, commonStatusOf, failedCallsTo, isUsersProvider } from '../facts/provider-calls.js';
import { casesExplainedByProvider } from '../facts/provider-effects.js';
import { failuresAt, type ProviderFailure, soleModelOf } from '../facts/provider-failures.js';
import { completedModelsOf, hasOtherModel } from '../facts/provider-models.js';
import type { ProviderStatus } from '../facts/provider-status.js';
import {
  hasProvenSubstitutes,
  isCoveredByRotations,
  routesNamingProvider,
  routesSurviveWithout,
  routesWithoutProvider,
} from '../facts/rotations.js';
import { majorityErrorClass } from '../facts/stated-error.js';
import { nodeSuspect, providerSuspect } from '../facts/suspects.js';
import { ERROR_ADVICE } from '../phrases/error-advice.js';
import { joinAllNames, listFact } from '../phrases/suspect-names.js';
import type { Claim } from '../rule.js';

/** A provider gets the first finding whose `codes` include all of its failures. */
const FINDINGS_BY_CODES = [
  { id: 'provider-rate-limits', codes: ['rate-limited'] },
  { id: 'provider-malformed-responses', codes: ['garbage', 'unexpected-content'] },
  { id: 'provider-slow', codes: ['too-slow', 'no-answer'] },
  { id: 'provider-too-expensive', codes: ['too-expensive'] },
] as const satisfies readonly { readonly id: string; readonly codes: readonly ResultCode[] }[];

function findingIdFor(codes: readonly string[]): (typeof FINDINGS_BY_CODES)[number]['id'] | 'provider-down' {
  if (codes.length === 0) return 'provider-down';
  const coversAllCodes = (covered: readonly string[]): boolean => codes.every((code) => covered.includes(code));
  return FINDINGS_BY_CODES.find((finding) => coversAllCodes(finding.codes))?.id ?? 'provider-down';
}

function failureOf(
  view: RunView,
  group: readonly ProviderStatus[],
  calls = group.flatMap(({ provider }) => failedCallsTo(view, provider)),
) {
  const status = commonStatusOf(calls);
  const errorClass = majorityErrorClass(calls)?.id;
  // A failed connection is the usual failure of a provider, so the title does not name it.
  const className =
    errorClass === undefined || errorClass === 'unknown' || errorClass === 'no-connection' ? undefined : ERROR_ADVICE[errorClass].name;
  const kind = {
    id: findingIdFor(group.flatMap(({ codes }) => codes)),
    cause: commonPermanentCause(calls),
    errorClass,
    error: status === undefined ? className : `HTTP ${status}`,
    // A node counts an empty completion as a success, so a rotation does not try its next provider.
    isEmpty: calls.length > 0 && calls.every(({ reading }) => reading.meaning.isEmpty === true),
    // A user's own providers are configured in the database, and shared providers in providers.json.
    isUserOwned: group.every(({ provider }) => isUsersProvider(view, provider)),
  };
  return { calls, kind };
}

type FailureKind = ReturnType<typeof failureOf>['kind'];

/** False for a provider that only exceeds a limit of time or cost. */
const isError = ({ id }: FailureKind): boolean => id !== 'provider-slow' && id !== 'provider-too-expensive';

function rejectionFinding(
  { error = 'an error', isUserOwned }: Pick<FailureKind, 'error' | 'isUserOwned'>,
  cause: NonNullable<FailureKind['cause']>,
): NamedFinding {
  const id = 'provider-rejects-calls';
  switch (cause) {
    case 'quota':
      return { id, variant: undefined };
    case 'model':
      return { id, variant: 'model' };
    case 'not-found':
      return { id, variant: 'not-found', values: { configuration: isUserOwned ? 'the table user_providers' : 'providers.json' } };
    case 'credentials':
      return { id, variant: isUserOwned ? 'stored-key' : 'key' };
    case 'forbidden':
      return { id, variant: 'forbidden', values: { error } };
    default:
      return { id, variant: 'request', values: { error } };
  }
}

/** `hasSubstitute` means that other providers keep the routes working, and `isProven` that the run saw them work in every rotation. */
function findingFor(kind: FailureKind, hasSubstitute: boolean, isCalledDirectly: boolean, isProven: boolean): NamedFinding {
  const { id, cause, error, isEmpty } = kind;
  if (cause !== undefined) return rejectionFinding(kind, cause);
  if (isEmpty) return { id: 'provider-malformed-responses', variant: 'empty' };
  if (id !== 'provider-down') return { id, variant: undefined };
  if (!hasSubstitute) return error === undefined ? { id, variant: undefined } : { id, variant: 'with-error', values: { error } };
  const coveredVariant = isProven ? undefined : 'unproven';
  return error === undefined
    ? { id: 'provider-down-covered', variant: isCalledDirectly ? 'called-directly' : coveredVariant }
    : { id: 'provider-down-covered', variant: isCalledDirectly ? 'called-directly-with-error' : 'with-error', values: { error } };
}

/** A title that names only the provider would blame its other models too. */
function withModel(view: RunView, finding: NamedFinding, failures: readonly ProviderFailure[]): NamedFinding | MatchedFinding {
  const [model, [provider = '', ...others]] = [soleModelOf(failures), uniq(failures.map((failure) => failure.provider))];
  if (finding.id !== 'provider-down' && finding.id !== 'provider-down-covered') return finding;
  if (model === undefined || others.length > 0 || !hasOtherModel(view, provider, model)) return finding;
  const { variants, values } = wordingOf(finding);
  return { id: finding.id, variants: [...variants, 'one-model'], values: { ...values, model } };
}

/** The application is not affected, so this is a warning, although the provider completed no built-in chat. */
export function builtInRejectionClaim(view: RunView, provider: string, explains: readonly JudgedCase[]): Claim | undefined {
  const rejections = builtInRejectionsOf(view, provider);
  const cause = commonPermanentCause(rejections?.calls ?? []);
  if (rejections === undefined || cause === undefined) return undefined;
  const status = commonStatusOf(rejections.calls);
  const claim = makeClaim('provider', {
    finding: rejections.isAboutRequest
      ? { id: 'provider-rejects-calls', variant: 'built-in-chat' }
      : rejectionFinding(
          { error: status === undefined ? undefined : `HTTP ${status}`, isUserOwned: isUsersProvider(view, provider) },
          cause,
        ),
    isHarmless: true,
    suspects: [providerSuspect(provider)],
    facts: [`${provider} completed every spec and route that calls it`],
    // Each command that repeats the rejected chat would bring the provider closer to a cooldown.
    next: '',
    explains,
  });
  return { ...claim, standsAlone: true };
}

/** Blames the models that complete no chat, at a provider whose other models work. */
export function failingModelsClaim(
  view: RunView,
  status: ProviderStatus,
  failures: readonly ProviderFailure[],
  explains: readonly JudgedCase[],
): Claim {
  const { provider, failing } = status;
  const calls = failures.map(({ chat }) => chat).filter(hasResponse);
  const { kind } = failureOf(view, [status], calls);
  // If another model has passed the control chat instead, the run has withheld no test, and failover may let them all pass.
  const wasReplaced = chatsOf(view).some(({ request }) => request.chat?.triesOtherModel && request.factors.provider === provider);
  const routesSurvive = !explains.some(isFailedCase) && (wasReplaced || routesSurviveWithout(view, provider, new Set()));
  const suspects = [providerSuspect(provider)];
  const claim = makeClaim('provider', {
    finding: withModel(view, findingFor(kind, routesSurvive, false, false), failures),
    isHarmless: routesSurvive,
    suspects,
    facts: [`${provider} completes chats with ${joinAllNames(completedModelsOf(view, provider))}`],
    explains,
    // No other node was given these models, so the link of the one that was may be the cause.
    ...(failing.length === 1 && { attribution: 'aliased' as const, rivals: [[...failing.map(nodeSuspect), ...suspects]] }),
  });
  const reported: Claim = wasReplaced ? { ...claim, standsAlone: true } : claim;
  return kind.id === 'provider-down' ? ambiguousUnlessCalled(view, reported, calls) : reported;
}

/** `broken` has all providers that complete through no node. */
export function failingProvidersClaim(view: RunView, group: readonly ProviderStatus[], broken: ReadonlySet<string>): Claim {
  const providers = group.map(({ provider }) => provider);
  const { calls, kind } = failureOf(view, group);
  const rotationsHaveSubstitute =
    kind.id === 'provider-down' && providers.every((provider) => isCoveredByRotations(view, provider, broken));
  const isProven = providers.every((provider) => hasProvenSubstitutes(view, provider));
  const routesSurvive = !kind.isEmpty && providers.every((provider) => routesSurviveWithout(view, provider, broken));
  const directRoutes = providers.flatMap((provider) => routesNamingProvider(view, provider));
  const indirectRoutes = routesReachingProviders(view, providers).filter((route) => !directRoutes.includes(route));
  const deadRoutes = isError(kind) ? routesWithoutProvider(view, broken).filter((route) => indirectRoutes.includes(route)) : [];
  const explains = uniq(providers.flatMap((provider) => casesExplainedByProvider(view, provider)));
  const nodesInCooldown = uniq(group.flatMap((status) => status.cooling));
  const [node, ...otherNodes] = uniq(group.flatMap(({ failing }) => failing));
  // If the failure was seen through only one node, that node's link to the provider may be the cause.
  const isSeenOnOneNode = node !== undefined && otherNodes.length === 0 && (nodesInCooldown.length > 0 || probedNodesOf(view).length === 1);
  const suspects = providers.map(providerSuspect);
  const finding = findingFor(kind, rotationsHaveSubstitute || routesSurvive, directRoutes.length > 0, isProven);
  const claim = makeClaim('provider', {
    finding: withModel(
      view,
      finding,
      providers.flatMap((provider) => failuresAt(view, provider)),
    ),
    isHarmless: routesSurvive,
    suspects,
    facts: [
      ...listFact('declared routes that have no working provider left', deadRoutes),
      ...(nodesInCooldown.length > 0 ? [`in cooldown on ${joinAllNames(nodesInCooldown)}`] : []),
      ...(rotationsHaveSubstitute
        ? [`every rotation that uses it has another member${isProven ? ' that works' : ', but not each was tested'}`]
        : []),
      ...listFact('declared routes that call it directly', directRoutes),
      ...listFact('declared routes that may reach it', difference(indirectRoutes, deadRoutes)),
    ],
    explains,
    ...(isSeenOnOneNode ? { attribution: 'aliased' as const, rivals: [[nodeSuspect(node), ...suspects]] } : {}),
  });
  return kind.id === 'provider-down' ? ambiguousUnlessCalled(view, claim, calls) : claim;
}

/**
 * Groups the failing providers by cause. A provider is either shared or owned by a user. If all providers of one of these two kinds fail
 * in the same way, they form one group. Every other provider is a group of its own.
 */
export function groupsByCause(
  view: RunView,
  down: readonly ProviderStatus[],
  all: readonly ProviderStatus[],
): readonly (readonly ProviderStatus[])[] {
  const isUserOwned = ({ provider }: ProviderStatus): boolean => isUsersProvider(view, provider);
  const working = all.filter((status) => status.working.length > 0);
  const haveOneCause = (providers: readonly ProviderStatus[]): boolean => {
    const kinds = providers.map((status) => failureOf(view, [status]).kind);
    return kinds.every(isError) && uniq(kinds.map((kind) => JSON.stringify(kind))).length === 1;
  };
  // If no provider works at all, the rule `every-chat-fails` reports the common cause.
  if (working.length === 0) return down.map((status) => [status]);
  const hasWorkingProviderOfSameKind = (status: ProviderStatus): boolean =>
    working.some((other) => isUserOwned(other) === isUserOwned(status));
  const groupCandidates = down.filter((status) => !hasWorkingProviderOfSameKind(status));
  const commonGroup = groupCandidates.length > 1 && haveOneCause(groupCandidates) ? groupCandidates : [];
  const singleGroups = down.filter((status) => !commonGroup.includes(status)).map((status) => [status]);
  return commonGroup.length > 0 ? [commonGroup, ...singleGroups] : singleGroups;
}
