import { expect, test } from 'vitest';
import { locksInHealth, providerHealth } from './provider-health.js';
import { healthSchema } from './schemas.js';

const viewOf = (json: object) => ({ status: 200, contentType: 'application/json', body: JSON.stringify(json), json });

test.each([
  ['ok', true],
  ['degraded', true],
  ['down', false],
  ['healthy', false],
])('the status %s of /health is that of a working node: %s', (status, isWorking) => {
  expect(healthSchema.safeParse({ status }).success).toBe(isWorking);
});

test('a lock after a stream has no status', () => {
  const providers = { main: { status: 'needs_reauth', upstream_status: 403 }, spare: { status: 'needs_reauth', upstream_status: null } };
  expect(locksInHealth(viewOf({ status: 'degraded', providers }))).toEqual([{ provider: 'main', status: 403 }, { provider: 'spare' }]);
});

test('a locked provider is not available, and one in cooldown is not locked', () => {
  const page = viewOf({ main: { status: 'needs_reauth' }, spare: { status: 'ok' }, paid: { status: 'unavailable' } });
  expect(providerHealth.read(page)).toMatchObject({ available: ['spare'], locked: ['main'] });
});
