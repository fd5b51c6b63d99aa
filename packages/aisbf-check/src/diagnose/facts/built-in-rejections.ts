import { partition } from 'es-toolkit';
import { type Exchange, exchangeOf } from '../../contracts/exchange.js';
import { isFirstChoice } from '../../contracts/route.js';
import { asksForStream } from '../../contracts/stream-only.js';
import { groupedBy } from '../../judge/result-queries.js';
import type { RunView } from '../../judge/run-view.js';
import { rotationsOfChat } from './chat-members.js';
import { mayHaveFailedAtProvider, modelOfChat, reachableProvidersOf } from './chats.js';
import { commonPermanentCause, isCompleted } from './provider-calls.js';
import { failuresAt } from './provider-failures.js';
import { modelAt, provenResponderOf } from './provider-models.js';

// A provider may accept only the requests of the application, for example behind a gateway that enforces a topic or a system prompt.

/** A chat is the user's if a spec or an entry of `routes` sends it. */
const isUsersChat = ({ request: { step, chat } }: Exchange): boolean => step !== undefined || chat?.declared !== undefined;

/** True if every rotation of the chat prefers other members, so that the provider is called only when they fail. */
function isSpareIn(view: RunView, provider: string, chat: Exchange): boolean {
  const rotations = rotationsOfChat(view, chat);
  return rotations.length > 0 && !rotations.flat().some((member) => member.provider === provider && isFirstChoice(member));
}

/** Returns the provider's completions of the user's chats, if it provably completed each test that calls it. Otherwise it returns none. */
function completionsOfEveryTest(view: RunView, provider: string): readonly Exchange[] {
  // The record also has the chats that the rules do not see: those that were not sent, or that a provider rejected for their content.
  const chats = view.record.observations.flatMap((observation) => {
    const { question } = observation;
    const chat = question.kind === 'http' && question.chat !== undefined ? exchangeOf(question, observation) : undefined;
    const callsProvider = chat !== undefined && reachableProvidersOf(chat).includes(provider);
    return callsProvider && isUsersChat(chat) && question.step?.mayFailProvider !== true ? chat : [];
  });
  const [withheld, sent] = partition(chats, ({ http, lost }) => http === undefined && lost === undefined);
  if (sent.some(mayHaveFailedAtProvider)) return [];
  const isItsCompletion = (chat: Exchange): boolean => isCompleted(chat) && provenResponderOf(view, chat) === provider;
  const tests = groupedBy([...sent.filter(isCompleted), ...withheld], (chat) => chat.request.chat?.declared?.call ?? modelOfChat(chat));
  const isServed = (ofTest: readonly Exchange[]): boolean =>
    ofTest.some(isItsCompletion) || ofTest.every((chat) => isSpareIn(view, provider, chat));
  return [...tests.values()].every(isServed) ? chats.filter(isItsCompletion) : [];
}

export interface BuiltInRejections {
  readonly calls: readonly Exchange[];
  /** False if the rejected model may be the cause: the error names it, or another model may have completed the user's chats. */
  readonly isAboutRequest: boolean;
}

const CAUSES_IN_REQUEST: readonly unknown[] = ['bad-request', 'content-policy', 'too-large', 'forbidden'];
const CAUSES_IN_MODEL: readonly unknown[] = ['model', 'not-found'];

/** Returns undefined unless the provider rejected built-in chats only, and provably completed every spec and route that calls it. */
export function builtInRejectionsOf(view: RunView, provider: string): BuiltInRejections | undefined {
  const failures = failuresAt(view, provider);
  const calls = failures.map(({ chat }) => chat);
  const cause = commonPermanentCause(calls);
  if (![...CAUSES_IN_REQUEST, ...CAUSES_IN_MODEL].includes(cause)) return undefined;
  if (calls.some((call) => isUsersChat(call) || asksForStream(call.reading.meaning))) return undefined;
  const completions = completionsOfEveryTest(view, provider);
  if (completions.length === 0) return undefined;
  const completedModels = completions.flatMap((chat) => modelAt(view, provider, chat) ?? []);
  // The run may also have tried a model that no test calls. All errors have one cause, so one model that completes the tests is enough.
  const hasModelCompleted = failures.some(({ model }) => model !== undefined && completedModels.includes(model));
  return { calls, isAboutRequest: hasModelCompleted && CAUSES_IN_REQUEST.includes(cause) };
}
