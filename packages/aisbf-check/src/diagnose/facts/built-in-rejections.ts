import { partition } from 'es-toolkit';
import { type Exchange, exchangeOf } from '../../contracts/exchange.js';
import { isFirstChoice } from '../../contracts/route.js';
import { asksForStream } from '../../contracts/stream-only.js';
import { mapByKnownKey } from '../../judge/result-queries.js';
import type { RunView } from '../../judge/run-view.js';
import { rotationsOfChat } from './chat-members.js';
import { mayHaveFailedAtProvider, modelOfChat, reachableProvidersOf } from './chats.js';
import { commonPermanentCause, isCompleted } from './provider-calls.js';
import { failuresAt } from './provider-failures.js';
import { modelAt, provenResponderOf } from './provider-models.js';

// A provider may reject the run's built-in chats and still serve the application, for example behind a gateway that enforces a topic.

/** True if a spec or an entry of `routes` sends the chat. Every other chat is a built-in one. */
export const isDeclaredChat = ({ request: { step, chat } }: Exchange): boolean => step !== undefined || chat?.declared !== undefined;

/** True if every rotation of the chat prefers other members, so that the provider is called only when they fail. */
function isSpareIn(view: RunView, provider: string, chat: Exchange): boolean {
  const rotations = rotationsOfChat(view, chat);
  return rotations.length > 0 && !rotations.flat().some((member) => member.provider === provider && isFirstChoice(member));
}

/** Returns the declared chats that the provider completed. Returns none unless it provably served each test in which it is more than a spare. */
function completionsIfAllTestsServed(view: RunView, provider: string): readonly Exchange[] {
  // This reads the record itself, because `chatsOf` omits the chats that were not sent, or that a provider rejected for their content.
  const chats = view.record.observations.flatMap((observation) => {
    const { question } = observation;
    const chat = question.kind === 'http' && question.chat !== undefined ? exchangeOf(question, observation) : undefined;
    const callsProvider = chat !== undefined && reachableProvidersOf(chat).includes(provider);
    return callsProvider && isDeclaredChat(chat) && question.step?.mayFailProvider !== true ? chat : [];
  });
  const [withheld, sent] = partition(chats, ({ http, lost }) => http === undefined && lost === undefined);
  if (sent.some(mayHaveFailedAtProvider)) return [];
  const isCompletedByProvider = (chat: Exchange): boolean => isCompleted(chat) && provenResponderOf(view, chat) === provider;
  const chatsByTest = mapByKnownKey(
    [...sent.filter(isCompleted), ...withheld],
    (chat) => chat.request.chat?.declared?.call ?? modelOfChat(chat),
  );
  const isServedOrNotNeeded = (chatsOfTest: readonly Exchange[]): boolean =>
    chatsOfTest.some(isCompletedByProvider) || chatsOfTest.every((chat) => isSpareIn(view, provider, chat));
  return [...chatsByTest.values()].every(isServedOrNotNeeded) ? chats.filter(isCompletedByProvider) : [];
}

export interface BuiltInRejections {
  /** The built-in chats that the provider rejected. */
  readonly calls: readonly Exchange[];
  /** False if the rejected model may be the cause: the error names it, or another model may have completed the declared chats. */
  readonly isAboutRequest: boolean;
}

const REQUEST_ERROR_CAUSES: readonly unknown[] = ['bad-request', 'content-policy', 'too-large', 'forbidden'];
const MODEL_ERROR_CAUSES: readonly unknown[] = ['model', 'not-found'];

/** Returns undefined unless the provider rejected built-in chats only, and provably completed every spec and route that calls it. */
export function builtInRejectionsOf(view: RunView, provider: string): BuiltInRejections | undefined {
  const failures = failuresAt(view, provider);
  const calls = failures.map(({ chat }) => chat);
  const cause = commonPermanentCause(calls);
  if (![...REQUEST_ERROR_CAUSES, ...MODEL_ERROR_CAUSES].includes(cause)) return undefined;
  if (calls.some((call) => isDeclaredChat(call) || asksForStream(call.reading.meaning))) return undefined;
  const completions = completionsIfAllTestsServed(view, provider);
  if (completions.length === 0) return undefined;
  const completedModels = completions.flatMap((chat) => modelAt(view, provider, chat) ?? []);
  // All rejections have the same cause. So if any rejected model completes a declared chat, that cause lies in the built-in request.
  const rejectedModelServesTests = failures.some(({ model }) => model !== undefined && completedModels.includes(model));
  return { calls, isAboutRequest: rejectedModelServesTests && REQUEST_ERROR_CAUSES.includes(cause) };
}
