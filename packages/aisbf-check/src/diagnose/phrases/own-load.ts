import { minBy, partition, uniq } from 'es-toolkit';
import type { Exchange } from '../../contracts/exchange.js';
import type { JudgedCase, RunView } from '../../judge/run-view.js';
import type { Suspect } from '../../model/finding.js';
import { plural } from '../../model/plural.js';
import { chatsOf, decisiveChat, isProviderError } from '../facts/chats.js';
import { isCompleted } from '../facts/provider-calls.js';
import { provenResponderOf } from '../facts/provider-models.js';
import { possibleRespondersOf } from '../facts/responding-providers.js';
import { majorityErrorClass } from '../facts/stated-error.js';

const MAX_PROVIDERS = 3;

/** A 429 about a used-up quota or credit has another class. */
const isRateLimited = (chat: Exchange): boolean => isProviderError(chat) && majorityErrorClass([chat])?.id === 'rate-limit';

function ownLoadFact(view: RunView, provider: string): string | undefined {
  const chats = chatsOf(view).filter((chat) => possibleRespondersOf(view, chat).includes(provider));
  const firstLimited = minBy(chats.filter(isRateLimited), ({ toMs }) => toMs);
  if (firstLimited === undefined) return undefined;
  const sent = chats.filter(({ fromMs }) => fromMs <= firstLimited.fromMs);
  // If the provider served none of them, its limit was used up before the run.
  if (!sent.some(isCompleted)) return undefined;
  const [certain, possible] = partition(sent, (chat) => provenResponderOf(view, chat) === provider);
  const seconds = Math.max(1, Math.ceil((firstLimited.fromMs - Math.min(...sent.map(({ fromMs }) => fromMs))) / 1000));
  const throughRoutes = possible.length === 0 ? '' : `, and up to ${possible.length} more through routes,`;
  return `the run itself may have used up the limit: it sent ${provider} ${plural(certain.length, 'chat')}${throughRoutes} in the ${seconds} s until the first 429`;
}

/** Says how much the run had sent to each provider that then rate-limited it, if that provider is a suspect or limited one of these tests. */
export function ownLoadFacts(view: RunView, suspects: readonly Suspect[], tests: readonly JudgedCase[] = []): readonly string[] {
  const suspected = suspects.filter(({ factor }) => factor === 'provider').map(({ level }) => level);
  const limitedChats = tests.flatMap((test) => decisiveChat(view, test) ?? []).filter(isRateLimited);
  const providers = suspected.length > 0 ? suspected : uniq(limitedChats.flatMap((chat) => possibleRespondersOf(view, chat)));
  return providers.flatMap((provider) => ownLoadFact(view, provider) ?? []).slice(0, MAX_PROVIDERS);
}
