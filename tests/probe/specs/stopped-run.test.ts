import { expect, test } from 'vitest';
import { specs } from '../../../packages/aisbf-check/src/checks/verify/specs/check.js';
import { TimeLimitError } from '../../../packages/aisbf-check/src/probe/time-limit.js';
import { runChecks } from '../../../packages/aisbf-check/src/run/run-checks.js';
import { completion, startCluster } from './scripted-cluster.js';
import { type Chat, errorOf, respondWith, specOn } from './scripted-providers.js';

const from = (model: string) => completion({ content: 'ok' }, { object: 'chat.completion', created: 1, model });

test.for([
  ['Ctrl-C', 'rotation/east-first', 'rotation/east-first', ['east/big']],
  ['Ctrl-C', 'rotation/turns', 'east/big', ['east/big']],
  ['the time-out', 'rotation/east-first', 'rotation/east-first', []],
] as const)('after %s in a spec of %s, a chat with %s that east rejects is followed by %j', async ([stop, route, stopAt, resets]) => {
  const controller = new AbortController();
  const later: Chat[] = [];
  const respond = respondWith((chat) => {
    const { model, isBuiltIn } = chat;
    if (controller.signal.aborted) later.push(chat);
    if (!isBuiltIn && model === stopAt) controller.abort(stop === 'Ctrl-C' ? 'SIGINT' : new TimeLimitError(stop));
    if (model !== 'east/big') return from('small');
    return isBuiltIn ? from('big') : errorOf(400, 'no such tool');
  });
  const { cluster, env } = await startCluster(specOn(route), respond, { nodeIds: ['n1'] });
  await runChecks({ cluster, env, checks: [specs], allow: ['spends'], signal: controller.signal });
  expect(controller.signal.aborted).toBe(true);
  expect(later).toMatchObject(resets.map((model) => ({ model, isBuiltIn: true })));
});
