import { expect, test } from 'vitest';
import { type Respond, runSpecs } from './scripted-cluster.js';
import { type Answer, respondWith, specOn } from './scripted-providers.js';

const withoutSwitches =
  (answer: Answer): Respond =>
  (request) =>
    request.url.startsWith('/mcp') ? { json: { result: { rotations: {} } } } : respondWith(answer)(request);

test.for([
  { release: '0.999.0', status: 409, chats: 'own', isRouted: false },
  { release: '0.999.0', status: 409, chats: 'all', isRouted: false },
  { release: '0.100.0', status: 403, chats: 'own', isRouted: false },
  { release: '0.100.0', status: 409, chats: 'own', isRouted: true },
  { release: '0.99.87', status: 403, chats: 'own', isRouted: true },
])('an unknown error $status of $release for $chats chats of a member lets the route be called: $isRouted', async (row) => {
  const { release, status, chats, isRouted } = row;
  const respond = withoutSwitches(({ model, isBuiltIn }) =>
    model === 'east/big' && (chats === 'all' || !isBuiltIn) ? { status, json: { detail: 'A new kind of error' } } : undefined,
  );
  const { received } = await runSpecs(specOn('rotation/east-first'), respond, { release, allow: ['spends'] });
  const models = received.filter(({ url }) => url.endsWith('/completions')).map(({ body }) => JSON.parse(String(body)).model);
  expect(models).toContain('east/big');
  expect(models.includes('rotation/east-first')).toBe(isRouted);
});
