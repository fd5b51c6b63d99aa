import { setImmediate } from 'node:timers/promises';
import { expect, test, vi } from 'vitest';
import { createProviderFetchHandler } from './handlers.js';
import { ProviderState } from './provider-state.js';
import { parseScript, type ScriptRule } from './script.js';

const HOUR_MS = 3_600_000;

const chat = (content: string, more = {}) =>
  ['/v1/chat/completions', { model: 'm1', messages: [{ role: 'user', content }], ...more }] as const;
const embed = (...input: string[]) => ['/v1/embeddings', { model: 'm1', input }] as const;
type Call = ReturnType<typeof chat> | ReturnType<typeof embed>;
const selection = chat('<aisbf_autoselect_list><model><model_id>a</model_id></model></aisbf_autoselect_list> slow');

function providerWith(script: readonly ScriptRule[]) {
  const state = new ProviderState('alpha');
  state.script = parseScript(script, ['alpha', 'beta']);
  const respond = createProviderFetchHandler(state);
  const post = ([path, body]: Call) =>
    respond(new Request(`http://provider.invalid${path}`, { method: 'POST', body: JSON.stringify(body) }));
  return { state, post };
}

test.for<[string, ScriptRule[], Call[], number[]]>([
  ['chats, streams and embeddings', [{ delayMs: 7 }], [chat('a'), chat('a', { stream: true }), embed('a', 'b')], [7, 7, 7]],
  ['the reply of an earlier rule', [{ text: 'x' }, { delayMs: 7 }], [chat('a')], [7]],
  ['a scripted error', [{ delayMs: 7 }, { status: 500 }], [chat('a'), embed('a')], [7, 7]],
  [
    'by its own condition',
    [{ when: { contains: 'slow' }, delayMs: 9 }, { delayMs: 7 }],
    [chat('slow'), chat('a'), embed('a', 'slow')],
    [9, 7, 9],
  ],
  ['no other provider', [{ when: { provider: 'beta' }, delayMs: 7 }], [chat('a')], [0]],
  [
    'only its own reply',
    [
      { when: { contains: 'a' }, text: 'x' },
      { text: 'y', delayMs: 7 },
    ],
    [chat('a'), chat('b'), embed('b')],
    [0, 7, 0],
  ],
  ['unless an earlier rule says 0', [{ when: { contains: 'a' }, text: 'x', delayMs: 0 }, { delayMs: 7 }], [chat('a'), chat('b')], [0, 7]],
  ['as often as its times', [{ delayMs: 7, times: 2 }], [embed('a', 'b'), chat('a'), chat('a')], [7, 7, 0]],
  ['the last use of its own reply', [{ text: 'x', delayMs: 7, times: 1 }], [chat('a'), chat('a')], [7, 0]],
  ['a selection, but not by the text that it quotes', [{ when: { contains: 'slow' }, delayMs: 9 }, { delayMs: 7 }], [selection], [7]],
])('a rule delays %s', async ([, script, calls, expected]) => {
  using delay = vi.spyOn(ProviderState, 'delay').mockResolvedValue(false);
  const { post } = providerWith(script);
  for (const call of calls) await post(call);
  expect(delay.mock.calls.map(([, ms]) => ms)).toEqual(expected);
});

test('a rule that only delays leaves the reply and its times to the other rules', async () => {
  const { post } = providerWith([{ delayMs: 1 }, { status: 503, times: 2 }]);
  expect([(await post(chat('a'))).status, (await post(chat('a'))).status, (await post(chat('a'))).status]).toEqual([503, 503, 200]);
});

test('a delayed reply outlasts a change of behaviour, and is sent when the delays are ended', async () => {
  using delay = vi.spyOn(ProviderState, 'delay');
  const { state, post } = providerWith([{ text: 'Late.', delayMs: HOUR_MS }]);
  const response = post(chat('a'));
  await vi.waitUntil(() => delay.mock.calls.length > 0);
  state.behave({ kind: 'broken-json' });
  await setImmediate();
  expect(ProviderState.endDelays(state)).toBe(1);
  expect(await (await response).json()).toMatchObject({ choices: [{ message: { content: 'Late.' } }] });
  expect(ProviderState.endDelays(state)).toBe(0);
});
