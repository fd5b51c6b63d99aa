import { routeInPath } from '../../contracts/provider-endpoints.js';
import type { JudgedCase, RunView } from '../../judge/run-view.js';
import { decisiveChat, modelInBodyOf } from './chats.js';
import { specOfCase } from './spec-cases.js';

type Spellings = Readonly<Record<'sent' | 'accepted', string>>;

/** The contract describes this release of AISBF. It parses either spelling, and writes the one that the release accepts. */
function acceptedSpellingOf({ ctx: { contract } }: RunView, sent: string): string | undefined {
  const model = contract.parseModel(sent);
  return model && contract.spellModel(model);
}

const isFromLog = (view: RunView, judged: JudgedCase, model: string): boolean =>
  specOfCase(view, judged)?.steps.some(({ action }) => action.kind === 'chat' && action.isModelLogged && action.model === model) === true;

/**
 * A spec can replay a request from an application's log, whose model is then sent exactly as it is spelt
 * there. Decides whether the node rejected that model only for its spelling, and returns both spellings if so.
 *
 * @example
 * The log has `rotation:support`, and AISBF needs a slash. The result is `{ sent: 'rotation:support', accepted: 'rotation/support' }`.
 */
export function misspeltModelOf(view: RunView, judged: JudgedCase): Spellings | undefined {
  const chat = decisiveChat(view, judged);
  if (chat === undefined) return undefined;
  const sent = modelInBodyOf(chat) ?? '';
  const { meaning, status = 0 } = chat.reading;
  const ifDifferent = (accepted: string | undefined) => (accepted === undefined || accepted === sent ? undefined : { sent, accepted });
  // Some paths name the kind of route themselves, and then the path decides how the model must be spelt.
  const routeOfPath = routeInPath(chat.request.path, sent);
  if (routeOfPath !== undefined) {
    const wasRejectedByNode = !meaning.reachedProvider && [400, 404].includes(status);
    return wasRejectedByNode ? ifDifferent(routeOfPath.accepted) : undefined;
  }
  const isMalformedInLog = meaning.code === 'model-malformed' && isFromLog(view, judged, sent);
  return isMalformedInLog ? ifDifferent(acceptedSpellingOf(view, sent)) : undefined;
}
