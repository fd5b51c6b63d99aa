import { interpretResponse, type ResponseReading } from '../../contracts/reading.js';
import { asksForStream } from '../../contracts/stream-only.js';
import {
  casesOfCheck,
  dataString,
  directChats,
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
import { classifyError } from '../../model/error-classes.js';
import { isTimeout } from '../../model/lost-connection.js';
import type { Observation } from '../../model/observation.js';
import { memoizePerObject } from '../../model/once.js';
import { decisiveExchange } from './exchanges.js';
import { errorTextOf, quotedStatusIn } from './stated-error.js';

/**
 * A control is a direct call to one provider through one node. Like the control in an experiment, it isolates one variable: it shows whether
 * that provider works on that node, with no other provider to fall back on.
 */
export interface Control {
  readonly node: string;
  readonly provider: string;
  /** `cooldown` means that the node has paused the provider. An object is a failure, and `by: 'upstream'` says that the provider caused it. */
  readonly outcome: 'ok' | 'cooldown' | { readonly code: ProviderCode; readonly by?: string };
}

/** Returns undefined if the response says nothing about the provider. */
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

export const targetKey = ({ node, provider }: ControlTarget): string => JSON.stringify([node, provider]);

function controlTargetOf({ question }: Observation): ControlTarget | undefined {
  if (question.kind !== 'http' || question.chat?.kind !== 'direct' || question.to.kind !== 'node') return undefined;
  const provider = question.factors.provider ?? question.chat.providers?.[0];
  return provider === undefined ? undefined : { node: question.to.id, provider };
}

function observedOutcome({ question, outcome }: Observation): Control['outcome'] | undefined {
  if (outcome.kind === 'unanswered') return isTimeout(outcome.class) ? { code: 'no-answer' } : undefined;
  return outcome.kind === 'answered' && outcome.answer.kind === 'http' ? outcomeOf(interpretResponse(question, outcome)) : undefined;
}

const providersOfDeclaredPlainChats = memoizePerObject(({ seen }: RunView): ReadonlySet<string> => {
  const requests = [...seen.all()].flatMap(({ question }) => (question.kind === 'http' ? [question] : []));
  return new Set(requests.flatMap(({ step, chat }) => ((step ?? chat?.declared) && !chat?.stream ? (chat?.providers ?? []) : [])));
});

/** A model that only streams is healthy if every declared chat over it is a stream. */
const onlyLacksStream = (view: RunView, provider: string, { question, outcome }: Observation): boolean =>
  !providersOfDeclaredPlainChats(view).has(provider) && asksForStream(interpretResponse(question, outcome).meaning);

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

/** True if the node's error repeats an HTTP status of the provider, or says why the call to the provider failed. */
function quotesProvider(view: RunView, chat: JudgedCase): boolean {
  const exchange = decisiveExchange(view, chat);
  if (exchange?.reading.author !== 'provider') return false;
  const message = errorTextOf(exchange);
  return quotedStatusIn(message) > 0 || classifyError({ text: message }) !== undefined || message === 'Connection error.';
}

/** The chats of these identities fail with several providers while others succeed, so they are no evidence against a provider. */
const alwaysFailingIdentities = memoizePerObject((view: RunView): ReadonlySet<string> => {
  const chats = directChats(view).filter((testCase) => isConclusive(testCase) && testCase.cell.identity !== undefined);
  const passingIds = new Set(chats.filter(isPassedCase).map(({ cell }) => cell.identity));
  const failingIds = unique(chats.flatMap(({ cell }) => cell.identity ?? [])).filter((id) => !passingIds.has(id));
  const workingProviders = new Set(chats.filter(isPassedCase).flatMap(providersOf));

  // No identity is to blame if none passes, or if broken providers explain all their failures.
  const failedAtBrokenProvider = (chat: JudgedCase): boolean =>
    quotesProvider(view, chat) && !providersOf(chat).some((provider) => workingProviders.has(provider));
  const failsOnlyAtBrokenProviders = (id: string): boolean =>
    chats.filter((chat) => chat.cell.identity === id).every(failedAtBrokenProvider);
  if (passingIds.size === 0 || failingIds.every(failsOnlyAtBrokenProviders)) return new Set();

  const calledSeveralProviders = (ids: readonly string[]): boolean =>
    new Set(chats.filter(({ cell }) => ids.includes(cell.identity ?? '')).flatMap(providersOf)).size > 1;
  // All users depend on the database, so they can fail together. It is then enough that they called several providers between them.
  const failingUsers = failingIds.filter((id) => isUser(view, id));
  const someUserPasses = [...passingIds].some((id) => isUser(view, id));
  const usersFailAsGroup = failingUsers.length > 1 && !someUserPasses && calledSeveralProviders(failingUsers);
  const failingAlone = failingIds.filter((id) => calledSeveralProviders([id]));
  return new Set(usersFailAsGroup ? [...failingUsers, ...failingAlone] : failingAlone);
});

/** Test cases are preferred, because they also check the route's expectations. Recorded requests fill the gaps. */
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
    const causedBy = dataString(testCase, 'by');
    if (causedBy === 'client') return [];
    return [{ ...target, outcome: causedBy === undefined ? { code } : { code, by: causedBy } }];
  });
  const targetsWithCases = new Set(fromCases.map(targetKey));
  // The keys of requests that may have failed because of this machine, and not because of the cluster.
  const doubtfulRequestKeys = new Set(
    view.cells.flatMap((testCase) => (hasCode(testCase, 'observer-failed') ? testCase.verdict.evidence : [])),
  );
  const fromRequests = [...view.seen.all()].flatMap((observation): readonly Control[] => {
    const { key, factors } = observation.question;
    const target = controlTargetOf(observation);
    // Parsing every response would be slow, so requests are ruled out first.
    if (target === undefined || targetsWithCases.has(targetKey(target))) return [];
    if (doubtfulRequestKeys.has(key) || alwaysFailingIdentities(view).has(factors.identity ?? '')) return [];
    const outcome = observedOutcome(observation);
    return outcome === undefined || onlyLacksStream(view, target.provider, observation) ? [] : [{ ...target, outcome }];
  });
  return [...fromCases, ...fromRequests];
});

/** A cooldown shows that more calls have failed than this run has seen. */
export const wentIntoCooldown = (view: RunView, provider: string): boolean =>
  providerControlsOf(view).some((control) => control.provider === provider && control.outcome === 'cooldown');

export const streamControlsOf = (view: RunView): readonly Control[] =>
  casesOfCheck(view, 'streaming').flatMap((testCase): readonly Control[] => {
    const { node, entry } = testCase.cell;
    const provider = testCase.factors.provider ?? dataString(testCase, 'provider');
    if (node === undefined || entry !== 'direct' || provider === undefined) return [];
    if (isPassedCase(testCase)) return [{ node, provider, outcome: 'ok' }];
    const { status, code } = testCase.verdict;
    return status === 'fail' && isProviderCode(code) ? [{ node, provider, outcome: { code } }] : [];
  });
