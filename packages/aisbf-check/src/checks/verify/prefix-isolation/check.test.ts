import { expect, test } from 'vitest';
import { unanswered } from '../../../../testing/checks/outcomes.js';
import { instead, type Where } from '../../../../testing/stored/edits.js';
import { goesRed } from '../../../../testing/stored/reds.js';
import { rerun } from '../../../../testing/stored/rerun.js';
import { diagnosedWith } from '../../../../testing/stored/scenarios/scenario.js';
import { rewritten } from '../../../../testing/stored/store-responses.js';
import type { Outcome, RedisResponse } from '../../../model/observation.js';
import { prefixIsolation } from './check.js';

const STRAYS = '-/-/-/-/strays';
const STAGING = '-/-/-/-/staging';

const redis =
  (name: string): Where =>
  (request) =>
    request.kind === 'redis' && request.op.name === name;
const told = (response: Omit<RedisResponse, 'kind'>): Outcome => ({ kind: 'answered', answer: { kind: 'redis', ...response } });

/** The response of the neighbour is under none of the keys that are looked up. */
const notWhereExpected = rewritten(
  ({ kind }) => kind === 'bracket',
  (response) =>
    response.kind === 'bracket'
      ? { ...response, after: response.after.map((read) => ({ ...read, outcome: told({ ttl: -2 }), satisfied: false })) }
      : undefined,
);

goesRed(prefixIsolation, [
  {
    fault: 'declared overlap',
    test: '-/-/-/-/declared',
    code: 'prefixes-overlap',
    data: { environment: 'staging', ours: 'aisbf:prod:', theirs: 'aisbf:prod:x:' },
    cluster: { neighbours: [{ name: 'staging', cachePrefix: 'aisbf:prod:x:' }] },
  },
  {
    fault: 'shared prefix',
    record: 'shared-prefix@staging',
    test: STAGING,
    code: 'writes-into-ours',
    data: { environment: 'staging', prefix: 'aisbf:prod:response:' },
  },
  {
    fault: 'a neighbour writes under an undeclared prefix',
    test: STAGING,
    status: 'unknown',
    code: 'inconclusive',
    data: { because: 'elsewhere', foundUnder: ['third:'] },
    edits: [notWhereExpected, instead(redis('scan'), told({ keys: ['third:endpoint:http://alpha.internal|model:chat-model'] }))],
  },
  {
    fault: 'neighbour down',
    test: STAGING,
    status: 'unknown',
    code: 'inconclusive',
    data: { because: 'neighbour' },
    edits: [instead((request) => request.kind === 'http' && request.to.kind === 'neighbour', unanswered('refused'))],
  },
  {
    fault: 'keys under an undeclared prefix',
    test: STRAYS,
    code: 'stray-keys',
    data: { prefixes: { 'old:aisbf:': 2 }, isDefault: false },
    edits: [instead(redis('count-by-prefix'), told({ counts: { 'aisbf:prod:': 5, 'old:aisbf:': 2 }, others: 1 }))],
  },
  {
    fault: 'more keys of another application than are counted',
    test: STRAYS,
    status: 'not-evaluated',
    code: 'need-missing',
    data: { because: 'sweep-truncated', declare: 'limits.maxScannedKeys' },
    edits: [instead(redis('count-by-prefix'), told({ counts: { 'aisbf:prod:': 0 }, others: 2, truncated: true }))],
  },
  {
    fault: 'strays under the default, written by our chats',
    record: 'default-response-prefix',
    test: STRAYS,
    code: 'stray-keys',
    data: { isDefault: true, default: 'aisbf:response:' },
  },
  {
    fault: 'another environment below the first segment',
    record: 'healthy-other-env-keys',
    test: STRAYS,
    code: 'stray-keys',
    data: { isDefault: false },
  },
]);

test('counts node keys under any prefix, but not keys of other applications', () => {
  const keys = ['old:aisbf:provider_disabled:x', 'aisbf:dev:1', 'shop:cart:1'];
  const counted = rerun({ checks: [prefixIsolation] }).sent.flatMap((request) => {
    if (request.kind !== 'redis' || request.op.name !== 'count-by-prefix') return [];
    const like = new RegExp(request.op.like ?? '');
    return [keys.filter((key) => like.test(key))];
  });
  // One sweep before the chats, and one after them.
  expect(counted).toEqual([keys.slice(0, 2), keys.slice(0, 2)]);
});

test.each<[string, Where]>([
  ['idle times', redis('idle')],
  ['its keys', redis('scan')],
])('a neighbour under our prefix does not pass if Redis hides %s', (_, where) => {
  const { view } = diagnosedWith({ record: 't03-staging-starts-cooldown', edits: [instead(where, unanswered('store-denied'))] });
  expect(view.cases.find(({ id }) => id === `prefix-isolation/${STAGING}`)?.result).toMatchObject({
    status: 'not-evaluated',
    data: { state: 'unknown' },
  });
});
