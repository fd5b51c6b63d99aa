import { expect } from 'vitest';
import type { ScriptRule } from '../../packages/fake-aisbf/src/index.js';
import { Agent, OpenAIProvider, Runner, setTracingDisabled, tool, z } from '../../tools/test-deps/openai-agents.js';

/** The rules for one run of {@link expectAgentWorks}, in the order of its turns. */
export const AGENT_SCRIPT: readonly ScriptRule[] = [
  { times: 1, text: 'Let me look.', toolCall: { name: 'get_order', arguments: { id: 4711 } } },
  { times: 1, toolCall: { name: 'get_parcel', arguments: { id: 12 } } },
  { when: { contains: 'arrives on Monday' }, text: 'On Monday.' },
];

/** Asserts that an agent of the OpenAI Agents SDK gets through a loop with two tool calls. */
export async function expectAgentWorks(client: { readonly baseURL: string; readonly apiKey: string }, stream: boolean): Promise<void> {
  // The SDK would otherwise send its traces to OpenAI.
  setTracingDisabled(true);
  const calls: string[] = [];
  const toolOf = (name: string, result: string) =>
    tool({
      name,
      description: name,
      parameters: z.object({ id: z.number() }),
      execute({ id }) {
        calls.push(`${name} ${id}`);
        return result;
      },
    });
  const tools = [toolOf('get_order', 'parcel 12'), toolOf('get_parcel', 'arrives on Monday')];
  const agent = new Agent({ name: 'support', instructions: 'Help the customer.', model: 'beta/chat-model', tools });
  // Nodes have no Responses API.
  const runner = new Runner({ modelProvider: new OpenAIProvider({ ...client, useResponses: false }), tracingDisabled: true });
  const question = 'When does order 4711 arrive?';
  const result = stream ? await runner.run(agent, question, { stream }) : await runner.run(agent, question);
  if ('completed' in result) await result.completed;
  expect({ calls, reply: result.finalOutput }).toEqual({ calls: ['get_order 4711', 'get_parcel 12'], reply: 'On Monday.' });
}
