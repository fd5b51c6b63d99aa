import { minBy, partition, uniq } from 'es-toolkit';
import type { Exchange } from '../../contracts/exchange.js';
import { isFailedCase } from '../../judge/result-queries.js';
import type { JudgedCase, RunView } from '../../judge/run-view.js';
import type { Suspect } from '../../model/finding.js';
import { plural } from '../../model/plural.js';
import { chatsOf, decisiveChat, isProviderError } from '../facts/chats.js';
import { ownCooldownsOf } from '../facts/own-cooldowns.js';
import { isCompleted } from '../facts/provider-calls.js';
import { failuresAt } from '../facts/provider-failures.js';
import { provenResponderOf } from '../facts/provider-models.js';
import { possibleRespondersOf } from '../facts/responding-providers.js';
import { majorityErrorClass } from '../facts/stated-error.js';
import { joinAllNames } from './suspect-names.js';

const MAX_PROVIDERS = 3;
const MINUTE_MS = 60_000;
/** No usable pace would stay below a limit that fewer chats in a minute exceed. */
const MIN_CHATS_FOR_ADVICE = 4;

/** A 429 about a used-up quota or credit has another class. */
const isRateLimited = (chat: Exchange): boolean => isProviderError(chat) && majorityErrorClass([chat])?.id === 'rate-limit';

const chatsWith = (view: RunView, provider: string): readonly Exchange[] =>
  chatsOf(view).filter((chat) => possibleRespondersOf(view, chat).includes(provider));

const firstLimitedAt = (view: RunView, provider: string): Exchange | undefined =>
  minBy(chatsWith(view, provider).filter(isRateLimited), ({ toMs }) => toMs);

/** Returns the chats that the provider may have got in the minute up to this time. If it served none, others have used up its limit. */
function loadUntil(view: RunView, provider: string, endMs: number | undefined): readonly Exchange[] {
  if (endMs === undefined) return [];
  const sent = chatsWith(view, provider).filter(({ fromMs, toMs }) => fromMs <= endMs && toMs > endMs - MINUTE_MS);
  return sent.some(isCompleted) ? sent : [];
}

function ownLoadFact(view: RunView, provider: string): string | undefined {
  const limitedMs = firstLimitedAt(view, provider)?.fromMs;
  const sent = loadUntil(view, provider, limitedMs);
  if (limitedMs === undefined || sent.length === 0) return undefined;
  const [certain, possible] = partition(sent, (chat) => provenResponderOf(view, chat) === provider);
  const seconds = Math.max(1, Math.ceil((limitedMs - Math.min(...sent.map(({ fromMs }) => fromMs))) / 1000));
  const throughRoutes = possible.length === 0 ? '' : `, and up to ${possible.length} more through routes,`;
  return `the run itself may have used up the limit: it sent ${provider} ${plural(certain.length, 'chat')}${throughRoutes} in the ${seconds} s until the first 429`;
}

/** Returns the suspected providers, or else those that limited one of these tests. */
function providersOfFinding(view: RunView, suspects: readonly Suspect[], tests: readonly JudgedCase[]): readonly string[] {
  const suspected = suspects.filter(({ factor }) => factor === 'provider').map(({ level }) => level);
  const limitedChats = tests.flatMap((judged) => decisiveChat(view, judged) ?? []).filter(isRateLimited);
  return suspected.length > 0 ? suspected : uniq(limitedChats.flatMap((chat) => possibleRespondersOf(view, chat)));
}

/** Says how much the run had sent to each provider that then rate-limited it, if that provider is a suspect or limited one of these tests. */
export const ownLoadFacts = (view: RunView, suspects: readonly Suspect[], tests: readonly JudgedCase[] = []): readonly string[] =>
  providersOfFinding(view, suspects, tests)
    .flatMap((provider) => ownLoadFact(view, provider) ?? [])
    .slice(0, MAX_PROVIDERS);

/** A rotation that fails over hides the error which starts a cooldown. It may have been a 429, unless the provider has returned another. */
const hiddenErrorMs = (view: RunView, provider: string): number | undefined =>
  failuresAt(view, provider).length > 0 ? undefined : ownCooldownsOf(view).find((cooldown) => cooldown.provider === provider)?.fromMs;

/** Adds the advice to lower the pace to a first check, if the run's own chats can explain a 429 behind the finding. */
export function withPaceAdvice(view: RunView, firstCheck: string, suspects: readonly Suspect[], tests: readonly JudgedCase[] = []): string {
  const failedChats = tests.filter(isFailedCase).flatMap((judged) => decisiveChat(view, judged) ?? []);
  // A wrong or late reply has another cause, unless a spare wrote it during a cooldown.
  if (failedChats.length > 0 && failedChats.every(isCompleted) && ownCooldownsOf(view).length === 0) return firstCheck;
  function pacesUntil(endMsOf: (provider: string) => number | undefined): string {
    const paces = providersOfFinding(view, suspects, tests).flatMap((provider) => {
      const { length } = loadUntil(view, provider, endMsOf(provider));
      return length < MIN_CHATS_FOR_ADVICE ? [] : `well below ${length} for ${provider}`;
    });
    return joinAllNames(paces.slice(0, MAX_PROVIDERS));
  }
  const seen = pacesUntil((provider) => firstLimitedAt(view, provider)?.fromMs);
  if (seen !== '')
    return `Lower the pace of the run: set \`limits.chatsPerMinute\` ${seen}. If the 429 comes back, the cause is another. ${firstCheck}`;
  const hidden = pacesUntil((provider) => hiddenErrorMs(view, provider));
  return hidden === ''
    ? firstCheck
    : `${firstCheck} If the error was a 429, lower the pace of the run: set \`limits.chatsPerMinute\` ${hidden}.`;
}
