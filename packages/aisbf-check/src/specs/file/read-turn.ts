import { omit } from 'es-toolkit';
import { didYouMean } from '../../model/did-you-mean.js';
import { isJsonList } from '../../model/json-value.js';
import { omitUndefined } from '../../model/omit-undefined.js';
import type { ChatAction, SpecStep } from '../../model/spec.js';
import type { Json } from '../../model/test-result.js';
import { offeredTools } from '../expect/tool-calls.js';
import { toolResultMessage } from '../send/tool-results.js';
import type { Field } from './field.js';
import { textFileSchema } from './spec-schema.js';

// A chat with `toolResults` or `reply` is the next turn of a conversation. It becomes an ordinary chat whose messages hold a variable,
// and the chat before it captures the model's message into that variable. So redaction and replay treat it like any other capture.

type ChatStep = SpecStep & { readonly action: ChatAction };

export const isChatStep = (step: SpecStep): step is ChatStep => step.action.kind === 'chat';

/** Returns the key that makes a chat the next turn, if it has one. */
export const turnKeyOf = (chat: Field): Field | undefined => [chat.get('toolResults'), chat.get('reply')].find(({ exists }) => exists);

export function checkTurnsHaveChats(steps: readonly Field[], cleanup: readonly Field[]): void {
  const firstChat = steps.map((step) => step.get('chat')).find(({ exists }) => exists);
  if (firstChat !== undefined) turnKeyOf(firstChat)?.failKey('continues an earlier chat, and there is none; list both under steps');
  for (const step of cleanup) turnKeyOf(step.get('chat'))?.failKey('a cleanup cannot continue a chat; move this to steps');
}

const messagesOf = ({ fields: { messages } }: ChatAction): readonly Json[] => (isJsonList(messages) ? messages : []);

/** The number makes the name unique within a conversation. */
const variableOfReply = (chat: ChatAction): string => `_reply${messagesOf(chat).length}`;

/** Returns the earlier chat with the messages of the next turn. `chat` may override its other fields. */
export function nextTurnOf(
  earlier: ChatAction,
  chat: Field,
  toolResults: Readonly<Record<string, Json>>,
  reply: Json | undefined,
): ChatAction {
  for (const key of ['file', 'prompt', 'messages'].map((name) => chat.get(name)))
    if (key.exists) key.failKey('begins a conversation, while toolResults and reply continue one; remove one of them');
  const offered = offeredTools(earlier.fields).map(({ name }) => name);
  for (const name of Object.keys(toolResults).filter((tool) => !offered.includes(tool) && !tool.includes('{{')))
    chat
      .get('toolResults')
      .get(name)
      .warnAsUnclear(`the chat before this one does not offer this tool${didYouMean(name, offered)}`);
  for (const [name] of Object.entries(toolResults).filter(([, result]) => textFileSchema.safeParse(result).success))
    chat
      .get('toolResults')
      .get(name)
      .warnAsUnclear(
        'no file is read here, so the model gets this map as JSON; write the result itself or, if that map is meant, its JSON in quotes',
      );
  const messages = [
    ...messagesOf(earlier),
    `{{${variableOfReply(earlier)}}}`,
    ...Object.entries(toolResults).map(([name, result]) => toolResultMessage(name, result)),
    ...(reply === undefined ? [] : [{ role: 'user', content: reply }]),
  ];
  // A model that is forced to call a tool in every turn never replies.
  const isForced = !['auto', 'none'].includes(String(earlier.fields['tool_choice']));
  return {
    ...(chat.get('model').exists ? omit(earlier, ['isModelLogged', 'modelInBody']) : earlier),
    fields: { ...omit(earlier.fields, isForced ? ['tool_choice'] : []), messages },
  };
}

/** Adds a step to the list. For a next turn, the chat before it captures its reply, and expects only the calls that the turn answers. */
export function withStep(steps: readonly SpecStep[], step: SpecStep, chat: Field): readonly SpecStep[] {
  const key = turnKeyOf(chat);
  const earlier = steps.findLast(isChatStep);
  if (key === undefined || earlier === undefined) return [...steps, step];
  const expectsError = earlier.expect.some(
    (one) => one.kind === 'refused' || (one.kind === 'status' && !one.accepted.some((status) => String(status).startsWith('2'))),
  );
  if (expectsError) key.failKey('the chat before this one expects an error, so it has no reply to continue from');
  const at = key.location;
  const continued: SpecStep = {
    ...earlier,
    expect: [...earlier.expect, { kind: 'answerableCalls', names: chat.get('toolResults').keys, at }],
    captures: [
      ...earlier.captures,
      { name: variableOfReply(earlier.action), from: { kind: 'json', expression: 'choices[0].message' }, at },
    ],
  };
  return [
    ...steps.with(steps.indexOf(earlier), continued),
    { ...omitUndefined({ as: earlier.as, sendsFile: earlier.sendsFile }), ...step },
  ];
}
