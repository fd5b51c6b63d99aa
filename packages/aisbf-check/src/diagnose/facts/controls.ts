import { interpretResponse, type ResponseReading } from '../../contracts/reading.js';
import {
  casesOfCheck,
  dataString,
  directChats,
  groupedBy,
  hasCode,
  isConclusive,
  isNodesOwnError,
  isPassedCase,
  isUser,
  providersOf,
  type ResultCode,
  unique,
} from '../../judge/result-queries.js';
import type { JudgedCase, RunView } from '../../judge/run-view.js';
import { isTimeout } from '../../model/lost-connection.js';
import type { Observation } from '../../model/observation.js';
import { memoizePerObject } from '../../model/once.js';
import { classifyError, errorTextOf, quotedStatusIn } from './error-classes.js';
import { decisiveExchange } from './gateway-responses.js';

/**
 * A control is a direct call to one provider through one node. It shows whether that provider works there, independently of any rotation
 * (a group of providers that stand in for each other).
 */
export interface Control {
  readonly node: string;
  readonly provider: string;
  /** `cooldown` means that the node has paused the provider. An object is a failure, and `by` says who caused it. */
  readonly outcome: 'ok' | 'cooldown' | { readonly code: ProviderCode; readonly by?: string };
}

/** Converts a parsed response to the outcome of a control. Returns undefined if the response says nothing about the provider. */
function outcomeOf({ meaning, author }: ResponseReading): Control['outcome'] | undefined {
  if (meaning.code === 'internal-error' && author !== 'provider') return undefined;
  switch (meaning.code) {
    case 'completed':
      return 'ok';
    case 'in-cooldown':
    case 'manually-disabled':
      return 'cooldown';
    case 'upstream-rate-limited':
      return { code: 'rate-limited', by: 'upstream' };
    case 'upstream-garbled':
      return { code: 'garbage', by: 'upstream' };
    case 'upstream-failed':
    case 'all-providers-failed':
    case 'internal-error':
    case 'garbage':
      return { code: meaning.code };
    default:
      return undefined;
  }
}

type ControlTarget = Pick<Control, 'node' | 'provider'>;

const targetKey = ({ node, provider }: ControlTarget): string => JSON.stringify([node, provider]);

/** Returns the node and provider of a direct chat, or undefined for any other request. */
function controlTargetOf({ question: request }: Observation): ControlTarget | undefined {
  if (request.kind !== 'http' || request.chat?.kind !== 'direct' || request.to.kind !== 'node') return undefined;
  const provider = request.factors.provider ?? request.chat.providers?.[0];
  return provider === undefined ? undefined : { node: request.to.id, provider };
}

function observedOutcome({ question: request, outcome }: Observation): Control['outcome'] | undefined {
  if (outcome.kind === 'unanswered') return isTimeout(outcome.class) ? { code: 'no-answer' } : undefined;
  return outcome.kind === 'answered' && outcome.answer.kind === 'http' ? outcomeOf(interpretResponse(request, outcome)) : undefined;
}

/** The result codes that a provider can cause. */
const PROVIDER_CODES = [
  'upstream-failed',
  'all-providers-failed',
  'internal-error',
  'gateway-error',
  'unexpected-status',
  'rate-limited',
  'garbage',
  'unexpected-content',
  'too-slow',
  'no-answer',
  'too-expensive',
] as const satisfies readonly ResultCode[];

export type ProviderCode = (typeof PROVIDER_CODES)[number];

export const isProviderCode = (code: string): code is ProviderCode => PROVIDER_CODES.some((one) => one === code);

/** True if the response quotes a provider's status, or says why the call to it failed. */
function quotesProvider(view: RunView, chat: JudgedCase): boolean {
  const exchange = decisiveExchange(view, chat);
  if (exchange?.reading.author !== 'provider') return false;
  const words = errorTextOf(exchange);
  return quotedStatusIn(words) > 0 || classifyError(words) !== undefined || words === 'Connection error.';
}

/**
 * Returns the identities whose chats all fail, across several providers, while other identities succeed. Their failures are no evidence
 * against a provider. Users are also considered as a group, because they all depend on the database. The set is empty if broken providers
 * explain all those failures.
 */
const alwaysFailingIdentities = memoizePerObject((view: RunView): ReadonlySet<string> => {
  const chats = directChats(view).filter((testCase) => isConclusive(testCase) && testCase.cell.identity !== undefined);
  const passing = new Set(chats.filter(isPassedCase).map(({ cell }) => cell.identity));
  const working = new Set(chats.filter(isPassedCase).flatMap(providersOf));
  const failedAtBrokenProvider = (chat: JudgedCase): boolean =>
    quotesProvider(view, chat) && !providersOf(chat).some((provider) => working.has(provider));
  const failsOnlyAtBrokenProviders = (id: string): boolean =>
    chats.filter((chat) => chat.cell.identity === id).every(failedAtBrokenProvider);
  const failing = unique(chats.flatMap(({ cell }) => cell.identity ?? [])).filter((id) => !passing.has(id));
  const spansSeveralProviders = (ids: readonly string[]): boolean =>
    new Set(chats.filter(({ cell }) => ids.includes(cell.identity ?? '')).flatMap(providersOf)).size > 1;
  if (passing.size === 0 || failing.every(failsOnlyAtBrokenProviders)) return new Set();
  const users = failing.filter((id) => isUser(view, id));
  const someUserPasses = [...passing].some((id) => isUser(view, id));
  const usersFailAsGroup = users.length > 1 && !someUserPasses && spansSeveralProviders(users);
  const failingAlone = failing.filter((id) => spansSeveralProviders([id]));
  return new Set(usersFailAsGroup ? [...users, ...failingAlone] : failingAlone);
});

/** Returns all controls of a run. Test cases are preferred, because they also check the route's expectations; recorded requests fill the gaps. */
export const providerControlsOf = memoizePerObject((view: RunView): readonly Control[] => {
  const fromCases = directChats(view).flatMap((testCase): readonly Control[] => {
    const provider = testCase.factors.provider ?? dataString(testCase, 'provider');
    const { status, code } = testCase.verdict;
    const kind = dataString(testCase, 'kind');
    if (testCase.cell.node === undefined || provider === undefined || kind === 'rotation' || kind === 'autoselect') return [];
    if (alwaysFailingIdentities(view).has(testCase.cell.identity ?? '')) return [];
    const target = { node: testCase.cell.node, provider };
    if (status === 'pass') return [{ ...target, outcome: 'ok' }];
    if (hasCode(testCase, 'in-cooldown')) return [{ ...target, outcome: 'cooldown' }];
    // A provider is blamed only if it was called, and not for errors of the node or of a proxy in front of it.
    if (status !== 'fail' || !isProviderCode(code) || code === 'gateway-error' || isNodesOwnError(testCase)) return [];
    // A node reports a provider's failure in a response, so a broken connection is the node's fault.
    if (code === 'no-answer' && !isTimeout(dataString(testCase, 'class') ?? '')) return [];
    const by = dataString(testCase, 'by');
    return by === 'client' ? [] : [{ ...target, outcome: by === undefined ? { code } : { code, by } }];
  });
  const known = new Set(fromCases.map(targetKey));
  // The keys of requests that may have failed because of this machine, and not because of the cluster.
  const doubtful = new Set(view.cells.flatMap((testCase) => (hasCode(testCase, 'observer-failed') ? testCase.verdict.evidence : [])));
  const recorded = [...view.seen.all()].flatMap((observation): readonly Control[] => {
    const { key, factors } = observation.question;
    const target = controlTargetOf(observation);
    // This comes before parsing the response, because there are as many responses as test cases.
    if (target === undefined || known.has(targetKey(target))) return [];
    if (doubtful.has(key) || alwaysFailingIdentities(view).has(factors.identity ?? '')) return [];
    const outcome = observedOutcome(observation);
    return outcome === undefined ? [] : [{ ...target, outcome }];
  });
  return [...fromCases, ...recorded];
});

/** Returns the streaming test cases as controls, if they passed or failed in a way that a provider can cause. */
export const streamControlsOf = (view: RunView): readonly Control[] =>
  casesOfCheck(view, 'streaming').flatMap((testCase): readonly Control[] => {
    const { node, entry } = testCase.cell;
    const provider = testCase.factors.provider ?? dataString(testCase, 'provider');
    if (node === undefined || entry !== 'direct' || provider === undefined) return [];
    if (isPassedCase(testCase)) return [{ node, provider, outcome: 'ok' }];
    const { status, code } = testCase.verdict;
    return status === 'fail' && isProviderCode(code) ? [{ node, provider, outcome: { code } }] : [];
  });

/** The nodes on which a provider works, always fails, or is reported to be in cooldown. */
export interface ProviderStatus {
  readonly provider: string;
  readonly failing: readonly string[];
  readonly working: readonly string[];
  readonly cooling: readonly string[];
  readonly codes: readonly ProviderCode[];
}

/** The chat completed but cost more than the route allows, so the provider is reachable. */
const OVERPRICED_CODE: ProviderCode = 'too-expensive';

const isOverpriced = ({ outcome }: Control): boolean => typeof outcome === 'object' && outcome.code === OVERPRICED_CODE;

/**
 * A provider may be too expensive on some nodes and fail on others, which are 2 separate problems. For such providers, `overpriced` has the
 * controls that cost too much. `reachability` has all controls, with the overpriced ones counted as successes.
 */
export function separateOverpriced(controls: readonly Control[]): {
  readonly overpriced: readonly Control[];
  readonly reachability: readonly Control[];
} {
  const overpriced = controls.filter(isOverpriced);
  const overpricedTargets = new Set(overpriced.map(targetKey));
  const failsElsewhere = (provider: string): boolean =>
    controls.some((one) => one.provider === provider && typeof one.outcome === 'object' && !overpricedTargets.has(targetKey(one)));
  const providersWithBothProblems = new Set(overpriced.map(({ provider }) => provider).filter(failsElsewhere));
  return {
    overpriced: overpriced.filter(({ provider }) => providersWithBothProblems.has(provider)),
    reachability: controls.map((one) =>
      isOverpriced(one) && providersWithBothProblems.has(one.provider) ? { ...one, outcome: 'ok' as const } : one,
    ),
  };
}

/** Sums up the controls for each provider. One success on a node outweighs any failures there. */
export function providerStatuses(controls: readonly Control[]): readonly ProviderStatus[] {
  return [...groupedBy(controls, ({ provider }) => provider)].map(([provider, providerControls]) => {
    const workingNodes = new Set(providerControls.filter((control) => control.outcome === 'ok').map((control) => control.node));
    const failures = providerControls.filter((control) => typeof control.outcome === 'object' && !workingNodes.has(control.node));
    const failing = unique(failures.map((control) => control.node));
    const cooling = unique(providerControls.filter((control) => control.outcome === 'cooldown').map((control) => control.node));
    const codes = failures.flatMap((control) => (typeof control.outcome === 'object' ? [control.outcome.code] : []));
    return { provider, failing, working: [...workingNodes], cooling, codes };
  });
}
