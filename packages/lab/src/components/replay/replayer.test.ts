import { noop } from 'es-toolkit';
import { describe, expect, test } from 'vitest';
import type { Replay, ReplayedResponse } from './replay.js';
import { Replayer } from './replayer.js';
import { requestChanges } from './request-changes.js';

const PATH = '/v1/chat/completions';
const PROVIDER = { id: 'beta', type: 'kilo', host: 'beta.internal', endpoint: 'http://beta.internal/v1', model: 'chat' } as const;
const image = { type: 'image_url', image_url: { url: 'data:image/png;base64,AAAA' } };
const system = { role: 'system', content: 'Be brief.' };
const question = { role: 'user', content: [{ type: 'text', text: 'Which\ncolour?' }, image] };
const sent = { model: 'rotation/shop', messages: [system, question] };
const asOnePrompt = { messages: undefined, prompt: `system: Be brief.\n\nuser: ${JSON.stringify(question.content)}` };
const received = (fields: object) => ({ ...sent, model: 'chat', ...fields });

async function call(replay: Replay, fields: object) {
  const request = (json: object) => ({ method: 'POST', url: PATH, headers: {}, body: Buffer.alloc(0), json, onClose: noop });
  const replayer = new Replayer(replay, () => [{ text: 'It is a dark red.' }]);
  replayer.toClient(request(sent), 'n1', true);
  const response = await replayer.toNode(request(received(fields)), 'n1', [PROVIDER]);
  return { ...replayer.calls[0], response };
}

test('compares requests across protocols', () => {
  const arrived = received({ ...asOnePrompt, stream: false, options: { num_predict: 50, temperature: 1 } });
  expect(requestChanges({ ...sent, max_tokens: 99, seed: 7 }, '/api/generate', arrived)).toEqual({
    fields: { max_tokens: { from: 99, to: 50 }, seed: { from: 7 }, temperature: { to: 1 } },
    lostMessages: 0,
    lostAttachments: 1,
    addedMessages: 0,
  });
});

describe('an assumed answer', () => {
  test.each([
    ['the request as it was sent', 'expected', {}],
    ['a low limit', 'cut', { max_tokens: 2 }],
    ['a dropped message', 'incomplete-prompt', { messages: [question] }],
    ['an image as text', 'incomplete-prompt', asOnePrompt],
    ['another model', 'unknown-model', { model: 'caht' }],
  ])('for %s is %s', async (_name, kind, fields) => {
    expect((await call({ assumptions: { models: ['beta/chat'], cutAnswers: [] } }, fields)).assumed?.kind).toBe(kind);
  });

  test('stays cut off until the limit has room for it', async () => {
    const replay = { assumptions: { cutAnswers: [{ contains: 'colour?', tokens: 512, text: 'It is' }] } };
    expect((await call(replay, { max_tokens: 300 })).response?.body).toContain('"content":"It is"},"finish_reason":"length"');
    expect((await call(replay, { max_tokens: 512 })).assumed?.kind).toBe('expected');
  });
});

const error = (body: string): ReplayedResponse => ({ status: 400, body });
const tooLarge = error('max_tokens is too large: 99000. The model gpt-4 has at most 16,384.');
const cached = { messages: [{ ...system, cache_control: {} }, question] };

test.each([
  [tooLarge, { max_tokens: 99_000 }, { max_tokens: 20_000 }, true],
  [tooLarge, { max_tokens: 99_000 }, { max_tokens: 16_384 }, false],
  [error('Unsupported parameter: max_tokens'), { max_tokens: 99 }, { max_tokens: 50 }, true],
  [error('{"error":{"message":"Not valid","details":["max_tokens must be at most 64"]}}'), { max_tokens: 99 }, { max_tokens: 50 }, false],
  [error('{"message":"Invalid max_tokens","maximum":64}'), { max_tokens: 99 }, { max_tokens: 50 }, false],
  [error('{"message":"Invalid max_tokens","allowed_max":64}'), { max_tokens: 99 }, { max_tokens: 50 }, false],
  [error('{"msg":"top_p must be between 0 and 1","input":{"max_tokens":64}}'), { top_p: 1.5 }, { top_p: 0.7 }, false],
  [error('Unsupported parameter: max_tokens'), { max_tokens: 99 }, {}, false],
  [error('cache_control is unsupported'), { ...cached, max_tokens: 99 }, cached, true],
  [error('cache_control is unsupported'), cached, {}, false],
  [error('The model takes no images.'), {}, { max_tokens: 99 }, true],
  [{ status: 200, text: 'Blue.' }, { max_tokens: 99 }, { max_tokens: 999 }, true],
  [{ status: 200, text: 'Blue.' }, { messages: [question] }, {}, false],
])('the response %j, recorded for %j, is returned for %j: %s', async (response, before, after, holds) => {
  const providers = [{ provider: 'beta', response, changes: requestChanges(sent, PATH, received(before)) }];
  expect((await call({ providers, assumptions: { cutAnswers: [] } }, after)).rule !== undefined).toBe(holds);
});

const CONTEXT = "'max_tokens' is too large: 8000. This model's maximum context length is 8192 tokens";

// Each row has a message, the value that it rejected, new values that keep the error, those that remove it, and whether a limit is stated.
test.each([
  [`${CONTEXT} and your request has 500 input tokens`, 8000, [16_000, 7693], [7692, 4096], true],
  [`${CONTEXT} and your request has 500 input tokens (8000 > 8192 - 500).`, 8000, [16_000, 7693], [7692], true],
  ['input and max_tokens exceed context limit: 500 + 8000 > 8192', 8000, [9000, 7693], [7692], true],
  ['max_tokens: 8000 > 4096, the most for model-3-20240307', 8000, [9000, 4097], [4096, 1], true],
  ['max_tokens must be less than or equal to `4096`', 8000, [4097], [4096], true],
  ['max_tokens must not be greater than 4096', 8000, [4097], [4096], true],
  ['max_tokens must be at least 1 and no more than 4096', 8000, [9000, 4097], [4096], true],
  ['<400> The range of max_tokens is [1,4096]', 8000, [4097], [4096], true],
  ['max_tokens is outside 1-4096', 8000, [4097], [4096, 100], true],
  ['max_tokens (now 8000) must be between 0 and 4000', 8000, [4001], [4000], true],
  ['max_tokens must be 4096 or less. Request 7000', 8000, [7000], [4096, 100], true],
  ['max_tokens is below the minimum. Expected >= 16, but got 5', 5, [1, 15], [16, 999], true],
  ['max_tokens: 8000 is not less or equal to 4096', 8000, [5000], [1000], true],
  ['max_tokens is too large: this model only supports 4096', 8000, [5000], [1000], true],
  ['The maximum max_tokens for Model 1.5 Flash is 4096', 8000, [5000], [1000], true],
  ['max_tokens: range: 1..4096', 8000, [5000], [1000], true],
  ['max_tokens darf höchstens 4096 sein', 8000, [5000], [1000], false],
  ['max_tokens is too large for a prompt of 500 tokens', 8000, [9000], [1000], false],
  ['max_tokens muss zwischen 1 und 4096 liegen', 8000, [5000], [1000], false],
  ['max_tokens exceeds the maximum per request: 4096', 8000, [5000], [1000], true],
  ['max_tokens cannot be fewer than 16', 5, [10], [100], true],
  ['max_tokens too large, you may request 4096', 8000, [5000], [1000], true],
  ['max_tokens is too large. Try again within 60 seconds', 8000, [9000], [1000], false],
  [CONTEXT, 8000, [8192, 16_000], [4096], false],
  ['max_tokens is too large', 8000, [9000], [1024, 100], false],
  ['max_tokens exceeds the limit (code 1210)', 8000, [9000], [4096], false],
  ['max_tokens is too small', 5, [1], [50], false],
  ['max_tokens is out of range', 8000, [], [4096], false],
  ['max_tokens does not support 8000. Only the default (256) is supported', 8000, [100, 300], [256], false],
  ['max_tokens is unsupported since version 2', 8000, [1, 400, 9000], [], false],
  ['max_tokens was reached before the reply ended. Try a higher value', 50, [10], [500], false],
  ['Your budget is exhausted for this request. Reduce max_tokens or add credits', 9000, [20_000], [2000], false],
  ['max_tokens: the requested output exceeded the maximum of this model', 9000, [20_000], [2000], false],
  // These errors quote the value, and lack the name of the field.
  ['The context holds at most 4096 tokens, and you need 4136 (40 as input, 4096 as output)', 4096, [8000, 4057], [4056, 1000], true],
  ['Maximum context length: 32,768 tokens. You asked for 40,012 (12 in the messages, 40,000 after)', 40_000, [32_757], [32_756], true],
  ['This model writes at most 4096 tokens, but got 9000', 9000, [20_000, 4097], [4096], true],
  ['The sum of input and max_new_tokens must be <= 4096. Given: 25 and 4096', 4096, [8192], [2048], false],
  ['Höchstens 4096 Tokens erlaubt, 9000 verlangt', 9000, [20_000, 5000], [2000], false],
  ['Das Fenster hat 4096 Tokens, verlangt sind 4136 (40 und 4096)', 4096, [8192], [2000], false],
  ['A budget of 16 tokens is too small. This model needs at least 1024', 16, [8, 1000], [1024, 4096], true],
  ['The output exceeded the maximum of 64 tokens', 64, [32], [1024], false],
  ['The limit of 64 tokens was reached while the model was thinking', 64, [32], [1024], false],
])('the error "%s" for %d stays with %j, and is gone with %j', async (message, rejected, staying, gone, hasLimit) => {
  const response = error(JSON.stringify({ error: { message, code: 400 } }));
  const providers = [{ provider: 'beta', response, changes: requestChanges(sent, PATH, received({ max_tokens: rejected })) }];
  for (const [values, rule] of [
    [staying, providers[0]],
    [gone, undefined],
  ] as const) {
    for (const value of values) {
      const answered = await call({ providers, assumptions: { cutAnswers: [] } }, { max_tokens: value });
      expect(answered, `with ${value}`).toMatchObject({ rule, withoutLimit: hasLimit ? [] : ['max_tokens'] });
    }
  }
});

describe('the recorded reply of a bad member', () => {
  const response = { status: 200, headers: { 'content-type': 'application/json' }, body: '{"recorded":true}', text: 'Blue' };
  const replay: Replay = { isAtOrigin: true, providers: [{ provider: 'beta', model: 'chat', contains: 'colour?', response }] };

  test('is returned as it was, or as a stream if the call asks for one', async () => {
    expect((await call(replay, {})).response).toEqual(response);
    expect((await call(replay, { stream: true })).response?.body).toMatch(/^data: .*Blue/s);
  });

  test('is not given to another model or prompt', async () => {
    expect((await call(replay, { model: 'other' })).response).toBeUndefined();
    expect((await call(replay, { messages: [system] })).response).toBeUndefined();
  });
});
