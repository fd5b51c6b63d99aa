import { startLab } from 'aisbf-check-lab';
import { afterAll, expect, test, vi } from 'vitest';
import { chatText } from '../support/openai-client.js';
import { resetIsolatesTests } from '../support/reset-isolates.js';

const logged: string[] = [];
const script = [
  { when: { model: 'rotation/coding-quick' }, text: 'Never.' },
  { when: { provider: 'gamma' }, status: 500, times: 1 },
];
const lab = await startLab({ nodes: 2, engine: 'native', script, log: (line) => logged.push(line) });
afterAll(() => lab.stop());

test('a lab starts with a rule that can never match, and warns of it', () => {
  expect(logged).toContainEqual(expect.stringContaining('the rule for the model rotation/coding-quick can never match'));
});

test('a reset renews a rule with times', async () => {
  const chat = () => chatText(lab.clientOptions(), 'gamma/chat-model');
  await expect(chat()).rejects.toMatchObject({ status: 500 });
  expect(await chat()).toContain('hello from gamma');
  await lab.reset();
  await expect(chat()).rejects.toMatchObject({ status: 500 });
});

test('script() warns of a rule that can never match, and applies the others', async () => {
  using warn = vi.spyOn(process, 'emitWarning').mockReturnValue();
  await lab.upstreams.script([{ when: { model: 'coding-quick' }, text: 'Never.' }, { text: 'Scripted.' }]);
  expect(warn).toHaveBeenCalledExactlyOnceWith(expect.stringContaining('the rule for the model coding-quick can never match'));
  expect(await chatText(lab.clientOptions(), 'rotation/coding-quick')).toBe('Scripted.');
  await lab.reset();
});

resetIsolatesTests(() => lab);
