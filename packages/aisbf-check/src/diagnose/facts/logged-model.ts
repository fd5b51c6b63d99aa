import type { JudgedCase, RunView } from '../../judge/run-view.js';
import { decisiveChat, modelOfChat } from './chats.js';
import { specOfCase } from './spec-cases.js';

/** Returns both spellings if a node did not understand the model of a logged request, which it would under another spelling. */
export function misspeltModelOf(view: RunView, test: JudgedCase): Readonly<Record<'sent' | 'accepted', string>> | undefined {
  const chat = decisiveChat(view, test);
  const sent = (chat && modelOfChat(chat)) ?? '';
  const isLogged = specOfCase(view, test)?.steps.some(
    ({ action }) => action.kind === 'chat' && action.isModelLogged && action.model === sent,
  );
  const model = isLogged && chat?.reading.meaning.code === 'model-malformed' ? view.ctx.contract.parseModel(sent) : undefined;
  const accepted = model && view.ctx.contract.spellModel(model);
  return accepted === undefined || accepted === sent ? undefined : { sent, accepted };
}
