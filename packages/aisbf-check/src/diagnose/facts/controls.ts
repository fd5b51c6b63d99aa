import { interpretResponse, type ResponseReading } from '../../contracts/reading.js';
import { asksForStream } from '../../contracts/stream-only.js';
import {
  casesOfCheck,
  dataFieldIs,
  dataString,
  directChats,
  hasCode,
  isFailedCase,
  isNodesOwnError,
  isPassedCase,
  type ResultCode,
} from '../../judge/result-queries.js';
import type { JudgedCase, RunView } from '../../judge/run-view.js';
import { isTimeout } from '../../model/lost-connection.js';
import type { Observation } from '../../model/observation.js';
import { memoizePerObject } from '../../model/once.js';
import { providerOf } from './case-kinds.js';
import { alwaysFailingIdentities } from './failing-identities.js';

/**
 * A control is a chat that goes through one node to one provider, with no other provider to fall back on. Like the control in an
 * experiment, it isolates one variable: it shows whether that provider works on that node. In a wider sense, the diagnosis calls any
 * request a control that it compares a failure with, such as the same request on another node.
 *
 * @example
 * { node: 'aisbf-1', provider: 'beta', outcome: 'ok' }
 * { node: 'aisbf-3', provider: 'beta', outcome: { code: 'upstream-failed' } }
 */
export interface Control {
  readonly node: string;
  readonly provider: string;
  /**
   * - `ok`: the chat completed.
   * - `cooldown`: the node did not call the provider, because it has paused or disabled it.
   * - an object: the chat failed. `by: 'upstream'` says that a rate limit or a malformed response came from the provider, not the node.
   */
  readonly outcome: 'ok' | 'cooldown' | { readonly code: ProviderCode; readonly by?: string };
}

/** The result codes of a failed chat that its provider may have caused. */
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

export const isProviderCode = (code: string): code is ProviderCode => PROVIDER_CODES.some((providerCode) => providerCode === code);

type ControlTarget = Pick<Control, 'node' | 'provider'>;

export const targetKey = ({ node, provider }: ControlTarget): string => JSON.stringify([node, provider]);

/**
 * Collects the controls of a run. Test cases come first, because they also check what the user expects of a route, such as its latency.
 * For a node and provider without such a test case, the recorded requests fill the gap.
 *
 * @example
 * The test case of the route `beta/model` passes on aisbf-1, which gives the control `ok`. No declared route calls alpha directly, but a
 * recorded chat with alpha timed out on aisbf-1, which gives the control `{ code: 'no-answer' }`.
 */
export const providerControlsOf = memoizePerObject((view: RunView): readonly Control[] => {
  const fromCases = directChats(view).flatMap((chat) => controlFromCase(view, chat) ?? []);
  return [...fromCases, ...controlsFromRequests(view, fromCases)];
});

function controlFromCase(view: RunView, chat: JudgedCase): Control | undefined {
  const { node, identity = '' } = chat.cell;
  const provider = providerOf(chat);
  if (node === undefined || provider === undefined) return undefined;
  const canFailOver = dataFieldIs(chat, 'kind', 'rotation', 'autoselect');
  if (canFailOver || alwaysFailingIdentities(view).has(identity)) return undefined;
  const outcome = outcomeOfCase(chat);
  return outcome && { node, provider, outcome };
}

/** Returns undefined if the result says nothing about the provider. */
function outcomeOfCase(chat: JudgedCase): Control['outcome'] | undefined {
  if (isPassedCase(chat)) return 'ok';
  if (hasCode(chat, 'in-cooldown')) return 'cooldown';
  const { code } = chat.verdict;
  if (!isFailedCase(chat) || !isProviderCode(code)) return undefined;
  if (failedOutsideProvider(chat)) return undefined;
  const by = dataString(chat, 'by');
  return by === undefined ? { code } : { code, by };
}

/** True if the node or a proxy in front of it made the chat fail. */
function failedOutsideProvider(chat: JudgedCase): boolean {
  if (hasCode(chat, 'gateway-error') || isNodesOwnError(chat)) return true;
  // A node reports a provider's failure in a response. A slow provider can cause a timeout, but it cannot break our connection.
  const lostConnection = hasCode(chat, 'no-answer') && !isTimeout(dataString(chat, 'class') ?? '');
  const hitClientRateLimit = dataString(chat, 'by') === 'client';
  return lostConnection || hitClientRateLimit;
}

/** Returns the controls that recorded requests give for the nodes and providers that `known` does not cover. */
function controlsFromRequests(view: RunView, known: readonly Control[]): readonly Control[] {
  const knownTargets = new Set(known.map(targetKey));
  // The code `observer-failed` means that the machine that runs this tool failed or was too busy, so its requests prove nothing.
  const unreliableCases = view.cells.filter((testCase) => hasCode(testCase, 'observer-failed'));
  const unreliableRequestKeys = new Set(unreliableCases.flatMap(({ verdict }) => verdict.evidence));

  return [...view.seen.all()].flatMap((observation): readonly Control[] => {
    const { key, factors } = observation.question;
    const target = targetOfRequest(observation);
    // Parsing every response would be slow, so requests are ruled out first.
    if (target === undefined || knownTargets.has(targetKey(target))) return [];
    if (unreliableRequestKeys.has(key) || alwaysFailingIdentities(view).has(factors.identity ?? '')) return [];
    const outcome = outcomeOfRequest(observation);
    if (outcome === undefined || isHarmlessDemandForStream(view, target.provider, observation)) return [];
    return [{ ...target, outcome }];
  });
}

/** Returns undefined unless the request is a chat that names one node and one provider. */
function targetOfRequest({ question: request }: Observation): ControlTarget | undefined {
  if (request.kind !== 'http') return undefined;
  if (request.chat?.kind !== 'direct' || request.to.kind !== 'node') return undefined;
  const provider = request.factors.provider ?? request.chat.providers?.[0];
  return provider === undefined ? undefined : { node: request.to.id, provider };
}

function outcomeOfRequest({ question: request, outcome }: Observation): Control['outcome'] | undefined {
  if (outcome.kind === 'unanswered') return isTimeout(outcome.class) ? { code: 'no-answer' } : undefined;
  const hasHttpResponse = outcome.kind === 'answered' && outcome.answer.kind === 'http';
  return hasHttpResponse ? outcomeOfResponse(interpretResponse(request, outcome)) : undefined;
}

/** Returns undefined if the response says nothing about the provider. */
function outcomeOfResponse({ meaning: { code }, author }: ResponseReading): Control['outcome'] | undefined {
  switch (code) {
    case 'completed':
      return 'ok';
    case 'in-cooldown':
    case 'manually-disabled':
      return 'cooldown';
    case 'upstream-rate-limited':
      return { code: 'rate-limited', by: 'upstream' };
    case 'upstream-garbled':
      return { code: 'garbage', by: 'upstream' };
    case 'internal-error':
      return author === 'provider' ? { code } : undefined;
    case 'upstream-failed':
    case 'all-providers-failed':
    case 'garbage':
      return { code };
    default:
      return undefined;
  }
}

/** Some models reject every chat that is not streamed. That is no fault as long as the user's routes and specs only stream from them. */
function isHarmlessDemandForStream(view: RunView, provider: string, { question: request, outcome }: Observation): boolean {
  if (providersNeededWithoutStream(view).has(provider)) return false;
  return asksForStream(interpretResponse(request, outcome).meaning);
}

/** Returns the providers that an unstreamed chat of a spec or a declared route may reach. */
const providersNeededWithoutStream = memoizePerObject(({ seen }: RunView): ReadonlySet<string> => {
  const providers = [...seen.all()].flatMap(({ question: request }) => {
    if (request.kind !== 'http' || request.chat === undefined) return [];
    const isDeclaredByUser = request.step !== undefined || request.chat.declared !== undefined;
    return isDeclaredByUser && !request.chat.stream ? (request.chat.providers ?? []) : [];
  });
  return new Set(providers);
});

/** True if some node has paused the provider. A cooldown follows repeated failures, so more calls have failed than this run may have seen. */
export function wentIntoCooldown(view: RunView, provider: string): boolean {
  return providerControlsOf(view).some((control) => control.provider === provider && control.outcome === 'cooldown');
}

/** Collects the controls for streamed chats, from the test cases of the check `streaming` that went directly to a node. */
export function streamControlsOf(view: RunView): readonly Control[] {
  const directStreams = casesOfCheck(view, 'streaming').filter(({ cell }) => cell.entry === 'direct');
  return directStreams.flatMap((stream): readonly Control[] => {
    const { node } = stream.cell;
    const provider = providerOf(stream);
    if (node === undefined || provider === undefined) return [];
    if (isPassedCase(stream)) return [{ node, provider, outcome: 'ok' }];
    const { code } = stream.verdict;
    return isFailedCase(stream) && isProviderCode(code) ? [{ node, provider, outcome: { code } }] : [];
  });
}
