import { type ResponseReading, readResponse } from '../../contracts/reading.js';
import {
  casesOf,
  directChats,
  groupedBy,
  hasCode,
  isNodesOwnError,
  isUser,
  judged,
  passed,
  providersOf,
  type ResultCode,
  text,
  unique,
} from '../../judge/result-queries.js';
import type { JudgedCase, RunView } from '../../judge/run-view.js';
import { isTimeout } from '../../model/lost-connection.js';
import type { Observation } from '../../model/observation.js';
import { oncePer } from '../../model/once.js';
import { classifyError, errorTextOf, quotedStatusIn } from './error-classes.js';
import { decisiveExchange } from './gateway-responses.js';

/** One direct ask of one provider through one node, from a test case of its own or as a control for a rotation. */
export interface Control {
  readonly node: string;
  readonly provider: string;
  readonly outcome: 'ok' | 'cooldown' | { readonly code: ProviderCode; readonly by?: string };
}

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

const placeName = ({ node, provider }: ControlTarget): string => JSON.stringify([node, provider]);

/** The provider that a request was for alone, and the node that it went through; undefined: it was for none, or for several. */
function placeOf({ question: request }: Observation): ControlTarget | undefined {
  if (request.kind !== 'http' || request.chat?.kind !== 'direct' || request.to.kind !== 'node') return undefined;
  const provider = request.factors.provider ?? request.chat.providers?.[0];
  return provider === undefined ? undefined : { node: request.to.id, provider };
}

function outcomeSeen({ question: request, outcome }: Observation): Control['outcome'] | undefined {
  if (outcome.kind === 'unanswered') return isTimeout(outcome.class) ? { code: 'no-answer' } : undefined;
  return outcome.kind === 'answered' && outcome.answer.kind === 'http' ? outcomeOf(readResponse(request, outcome)) : undefined;
}

const blames = [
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

export type ProviderCode = (typeof blames)[number];

export const isProviderCode = (code: string): code is ProviderCode => blames.some((one) => one === code);

/** True if the response quotes a provider's status, or says why the call to it failed. */
function quotesProvider(view: RunView, chat: JudgedCase): boolean {
  const exchange = decisiveExchange(view, chat);
  if (exchange?.reading.author !== 'provider') return false;
  const words = errorTextOf(exchange);
  return quotedStatusIn(words) > 0 || classifyError(words) !== undefined || words === 'Connection error.';
}

/**
 * Identities that fail at every chat, over several providers, while others complete some: what is wrong is theirs, and says nothing of a provider.
 * Users count together, for the database stands between all of them and every provider. That does not hold if each error is one of a
 * provider that serves nobody.
 */
const withoutAnyChat = oncePer((view: RunView): ReadonlySet<string> => {
  const chats = directChats(view).filter((testCase) => judged(testCase) && testCase.cell.identity !== undefined);
  const passing = new Set(chats.filter(passed).map(({ cell }) => cell.identity));
  const working = new Set(chats.filter(passed).flatMap(providersOf));
  const isOfProviders = (id: string): boolean =>
    chats.every((chat) => chat.cell.identity !== id || (quotesProvider(view, chat) && !providersOf(chat).some((one) => working.has(one))));
  const failing = unique(chats.flatMap(({ cell }) => cell.identity ?? [])).filter((id) => !passing.has(id));
  const overSeveral = (ids: readonly string[]): boolean =>
    new Set(chats.filter(({ cell }) => ids.includes(cell.identity ?? '')).flatMap(providersOf)).size > 1;
  if (passing.size === 0 || failing.every(isOfProviders)) return new Set();
  const users = failing.filter((id) => isUser(view, id));
  const isEveryUser = users.length > 1 && ![...passing].some((id) => isUser(view, id)) && overSeveral(users);
  return new Set([...(isEveryUser ? users : []), ...failing.filter((id) => overSeveral([id]))]);
});

/** Every direct ask of a provider: from its test cases (judged by what the route expects too), else from the controls that were recorded. */
export const controlsOf = oncePer((view: RunView): readonly Control[] => {
  const fromCases = directChats(view).flatMap((testCase): readonly Control[] => {
    const provider = testCase.factors.provider ?? text(testCase, 'provider');
    const { status, code } = testCase.verdict;
    const kind = text(testCase, 'kind');
    if (testCase.cell.node === undefined || provider === undefined || kind === 'rotation' || kind === 'autoselect') return [];
    if (withoutAnyChat(view).has(testCase.cell.identity ?? '')) return [];
    const place = { node: testCase.cell.node, provider };
    if (status === 'pass') return [{ ...place, outcome: 'ok' }];
    if (hasCode(testCase, 'in-cooldown')) return [{ ...place, outcome: 'cooldown' }];
    // A provider is charged only if it was called: not for what a node, or a proxy in front of it, says by itself.
    if (status !== 'fail' || !isProviderCode(code) || code === 'gateway-error' || isNodesOwnError(testCase)) return [];
    // A node whose provider fails says so: a connection that breaks off is the node's.
    if (code === 'no-answer' && !isTimeout(text(testCase, 'class') ?? '')) return [];
    const by = text(testCase, 'by');
    return by === 'client' ? [] : [{ ...place, outcome: by === undefined ? { code } : { code, by } }];
  });
  const known = new Set(fromCases.map(placeName));
  const doubtful = new Set(view.cells.flatMap((testCase) => (hasCode(testCase, 'observer-failed') ? testCase.verdict.evidence : [])));
  const recorded = [...view.seen.all()].flatMap((observation): readonly Control[] => {
    const { key, factors } = observation.question;
    const place = placeOf(observation);
    // Before the response is read: there are as many as test cases.
    if (place === undefined || known.has(placeName(place))) return [];
    if (doubtful.has(key) || withoutAnyChat(view).has(factors.identity ?? '')) return [];
    const outcome = outcomeSeen(observation);
    return outcome === undefined ? [] : [{ ...place, outcome }];
  });
  return [...fromCases, ...recorded];
});

/** Streams of one provider through one node each, as far as they have failures of their own. */
export const streamControlsOf = (view: RunView): readonly Control[] =>
  casesOf(view, 'streaming').flatMap((testCase): readonly Control[] => {
    const { node, entry } = testCase.cell;
    const provider = testCase.factors.provider ?? text(testCase, 'provider');
    if (node === undefined || entry !== 'direct' || provider === undefined) return [];
    if (passed(testCase)) return [{ node, provider, outcome: 'ok' }];
    const { status, code } = testCase.verdict;
    return status === 'fail' && isProviderCode(code) ? [{ node, provider, outcome: { code } }] : [];
  });

/** Nodes where a provider completes, fails (and never completes), or is only said to be in cooldown. */
export interface Standing {
  readonly provider: string;
  readonly failing: readonly string[];
  readonly working: readonly string[];
  readonly cooling: readonly string[];
  readonly codes: readonly ProviderCode[];
}

/** It completes, for more than the routes allow: whoever is answered so gets through to it. */
const DEAR: ProviderCode = 'too-expensive';

const isDear = ({ outcome }: Control): boolean => typeof outcome === 'object' && outcome.code === DEAR;

/**
 * A provider that completes on some nodes, for too much, and not at all on others is two things: too expensive, and out of reach for
 * those others.
 */
export function apartFromOverpriced(controls: readonly Control[]): {
  readonly dear: readonly Control[];
  readonly reaching: readonly Control[];
} {
  const overpriced = controls.filter(isDear);
  const completes = new Set(overpriced.map(placeName));
  const failsElsewhere = (provider: string): boolean =>
    controls.some((one) => one.provider === provider && typeof one.outcome === 'object' && !completes.has(placeName(one)));
  const split = new Set(overpriced.map(({ provider }) => provider).filter(failsElsewhere));
  return {
    dear: overpriced.filter(({ provider }) => split.has(provider)),
    reaching: controls.map((one) => (isDear(one) && split.has(one.provider) ? { ...one, outcome: 'ok' as const } : one)),
  };
}

export function standings(controls: readonly Control[]): readonly Standing[] {
  return [...groupedBy(controls, ({ provider }) => provider)].map(([provider, own]) => {
    const completes = new Set(own.filter((control) => control.outcome === 'ok').map((control) => control.node));
    const wrong = own.filter((control) => typeof control.outcome === 'object' && !completes.has(control.node));
    const failing = unique(wrong.map((control) => control.node));
    const cooling = unique(own.filter((control) => control.outcome === 'cooldown').map((control) => control.node));
    const codes = wrong.flatMap((control) => (typeof control.outcome === 'object' ? [control.outcome.code] : []));
    return { provider, failing, working: [...completes], cooling, codes };
  });
}
