import { expect, test } from 'vitest';
import { refusalText } from '../../contracts/refusals.js';
import { allPages } from './pages.js';
import { FINDINGS_BY_ERROR } from './quoted-errors.js';
import { resolveQuery } from './run.js';

const pages = allPages();

test.each([
  [`403 ${refusalText('unknown-token')}`, 'token-unknown-everywhere'],
  [`Error code: 403 - {'error': ${refusalText('scope-lacks-api')}}`, 'token-lacks-scope'],
  [refusalText('missing-authorization'), 'balancer-drops-authorization'],
  [refusalText('another-users-path'), 'username-differs'],
  [refusalText('global-token-on-user-path'), 'wrong-route-prefix'],
  [`Error code: 400 - {"detail":"User provider 'office' not found. Available: ['home']"}`, 'node-stale-user-config'],
  ["503 Provider 'beta' is in failure cooldown for another 212s", 'provider-unavailable'],
])('%s leads to %s', async (quote, id) => {
  const found = await resolveQuery(quote, pages);
  expect(('pages' in found ? found.pages[0] : found.nearest[0]?.page)?.id).toBe(id);
});

test('every finding of a quoted error has a page', () => {
  const findings = pages.filter(({ kind }) => kind === 'finding').map(({ id }) => id);
  expect(FINDINGS_BY_ERROR.flatMap(([, ids]) => ids).filter((id) => !findings.includes(id))).toEqual([]);
});
