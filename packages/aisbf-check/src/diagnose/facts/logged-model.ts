import { routeInPath } from '../../contracts/provider-endpoints.js';
import type { JudgedCase, RunView } from '../../judge/run-view.js';
import { decisiveChat, modelInBodyOf } from './chats.js';
import { specOfCase } from './spec-cases.js';

/**
 * A spec can replay a request from an application's log, whose model is then sent exactly as it is spelt
 * there. Decides whether the node rejected that model only for its spelling, and returns both spellings if so.
 *
 * @example
 * The log has `rotation:support`, and AISBF needs a slash. The result is `{ sent: 'rotation:support', accepted: 'rotation/support' }`.
 */
export function misspeltModelOf(view: RunView, testCase: JudgedCase): Readonly<Record<'sent' | 'accepted', string>> | undefined {
  const chat = decisiveChat(view, testCase);
  if (chat === undefined) return undefined;
  const sent = modelInBodyOf(chat) ?? '';
  const inPath = routeInPath(chat.request.path, sent);
  const wasRejected = !chat.reading.meaning.reachedProvider && [400, 404].includes(chat.reading.status ?? 0);
  if (inPath !== undefined) return wasRejected && inPath.accepted !== sent ? { sent, accepted: inPath.accepted } : undefined;
  const steps = specOfCase(view, testCase)?.steps ?? [];
  const isFromLog = steps.some(({ action }) => action.kind === 'chat' && action.isModelLogged && action.model === sent);
  const wasRejectedAsMalformed = chat.reading.meaning.code === 'model-malformed';
  if (!isFromLog || !wasRejectedAsMalformed) return undefined;
  // The contract describes this release of AISBF. It parses either spelling, and writes the one that the release accepts.
  const { contract } = view.ctx;
  const model = contract.parseModel(sent);
  if (model === undefined) return undefined;
  const accepted = contract.spellModel(model);
  return accepted === sent ? undefined : { sent, accepted };
}
