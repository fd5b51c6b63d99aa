import { defineFault } from 'aisbf-check/lab';
import { testWithLab } from 'aisbf-check/lab/vitest';
import OpenAI from 'openai';
import { expect } from 'vitest';

// One lab serves the whole file. Faults are reverted after each test.
const test = testWithLab({ nodes: 2 });

/** This stands for your application. */
const chat = (openai: OpenAI) =>
  openai.chat.completions.create({ model: 'rotation/support-private-rotation', messages: [{ role: 'user', content: 'Hello' }] });

test('a node lacks a rotation: chats fail there, and the finding names it', async ({ lab }) => {
  await lab.inject('node-lacks-rotation', { on: 'aisbf-2' });
  await expect(chat(new OpenAI(lab.clientOptions('admin', { on: 'aisbf-2' })))).rejects.toThrow(OpenAI.APIError);
  const { findings } = await lab.diagnose({ checks: ['same-inventory'] });
  expect(findings).toMatchObject([{ suspects: { node: ['aisbf-2'] } }]);
});

test('a chat succeeds through the balancer', async ({ lab }) => {
  const { choices } = await chat(new OpenAI(lab.clientOptions('admin')));
  expect(choices[0]?.message.content).toContain('hello from alpha');
});

/** A fault of your own: a node was installed without rotations. */
const withoutRotations = defineFault({
  id: 'node-without-rotations',
  title: 'a node has no rotation',
  worksOnRealNodes: true,
  targetKind: 'node',
  // These nodes restart with the configuration files that `editNodeConfig` returns.
  nodesToRestart: (_spec, node) => [node],
  editNodeConfig: (files) => ({ ...files, rotations: {} }),
  // `inject` fails unless this shows from outside that the fault is in force.
  async proveActive({ lab, target }) {
    const response = await fetch(lab.node(target).url);
    const observed = await response.text();
    return { isActive: observed.includes('"rotations":[]'), observed };
  },
  expectedDiagnosis: (_spec, node) => ({
    symptom: 'dashboard change not visible to API',
    layer: 'node',
    culprits: [{ factor: 'node', level: node }],
    fix: 'infrastructure',
    exitCode: 1,
  }),
});

test('chats succeed again once a fault is reverted', async ({ lab }) => {
  const openai = new OpenAI(lab.clientOptions('admin', { on: 'aisbf-1' }));
  const fault = await lab.inject(withoutRotations, { on: 'aisbf-1' });
  await expect(chat(openai)).rejects.toThrow(OpenAI.APIError);
  await fault.revert();
  await expect(chat(openai)).resolves.toHaveProperty('choices');
});
