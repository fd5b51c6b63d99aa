import { type Behaviour, QUESTION } from './scenario.js';

// An agent's conversation has two turns: the model calls a tool, and then gets the result.

const TOOLS = [{ type: 'function', function: { name: 'look_up', parameters: { type: 'object' } } }];

/** A simulated provider says this before its call. It stands for the form of the call's id. */
export const signatureOf = (provider: string): string => `A call of ${provider}.`;

/** The member fails each turn that holds a call of this provider. */
export const rejectsCallsOf = (member: string, provider: string, gives = 400): Behaviour => ({
  member,
  gives,
  ifPromptHas: signatureOf(provider),
});

/** `chat` goes into the first chat of each spec. */
export const conversationsOn = (model: string, count: number, chat: object = {}): readonly object[] =>
  Array.from({ length: count }, (_, index) => ({
    name: `conversation ${index + 1}`,
    as: 'ops',
    steps: [
      { chat: { model, prompt: `${QUESTION} Case ${index + 1}.`, tools: TOOLS, ...chat } },
      { chat: { toolResults: { look_up: 'seven' } }, expect: { content: { contains: 'at seven' } } },
    ],
  }));

/** @param send sends these fields of a chat, and returns the body of its response */
export async function converse(content: string, send: (fields: object) => Promise<string>): Promise<void> {
  const question = { role: 'user', content };
  const signature = /A call of \w+\./.exec(await send({ messages: [question], tools: TOOLS }))?.[0];
  if (signature === undefined) return;
  const call = { id: 'call_1', type: 'function', function: { name: 'look_up', arguments: '{}' } };
  const reply = { role: 'assistant', content: signature, tool_calls: [call] };
  await send({ messages: [question, reply, { role: 'tool', tool_call_id: call.id, content: 'seven' }], tools: TOOLS });
}
