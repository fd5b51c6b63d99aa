import OpenAI, { type ClientOptions } from 'openai';

export const SORRY = 'Sorry, I cannot help right now. Please try again later.';

const GET_ORDER: OpenAI.ChatCompletionTool = {
  type: 'function',
  function: { name: 'get_order', parameters: { type: 'object', properties: { id: { type: 'string' } } } },
};

/** This stands for the shop's database. */
const getOrder = ({ id }: { id: string }): string => `Order ${id} arrives on Tuesday.`;

/** The support bot of a bike shop. It apologises whenever the cluster gives it no complete reply. */
export function createBot(options: ClientOptions) {
  const { completions } = new OpenAI(options).chat;

  async function nextMessage(messages: OpenAI.ChatCompletionMessageParam[]) {
    const { choices } = await completions.create({ model: 'rotation/support', messages, tools: [GET_ORDER] });
    return choices[0]?.message;
  }

  /** If the model calls the tool, it gets the result in a second turn. */
  async function ask(question: string): Promise<string> {
    const messages: OpenAI.ChatCompletionMessageParam[] = [{ role: 'user', content: question }];
    const first = await nextMessage(messages);
    const call = first?.tool_calls?.[0];
    if (first === undefined || call?.type !== 'function') return first?.content ?? SORRY;
    const order = getOrder(JSON.parse(call.function.arguments));
    const second = await nextMessage([...messages, first, { role: 'tool', tool_call_id: call.id, content: order }]);
    return second?.content ?? SORRY;
  }

  async function greet(): Promise<string> {
    const stream = await completions.create({
      model: 'rotation/smalltalk',
      messages: [{ role: 'user', content: 'Greet a customer of our bike shop.' }],
      stream: true,
    });
    let text = '';
    let isComplete = false;
    for await (const { choices } of stream) {
      text += choices[0]?.delta.content ?? '';
      isComplete ||= choices[0]?.finish_reason === 'stop';
    }
    // A stream that was cut can end without an error.
    return isComplete ? text : SORRY;
  }

  return {
    ask: (question: string) => ask(question).catch(() => SORRY),
    greet: () => greet().catch(() => SORRY),
  };
}
