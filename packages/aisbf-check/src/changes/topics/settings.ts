/**
 * Detects changes between runs in settings that no node exposes. Their values are inferred from the results of the checks that test their
 * effect.
 */

import { casesOfCheck, dataNumber, dataString, failedWith, isPassedCase, type ResultCode } from '../../judge/result-queries.js';
import type { JudgedCase, RunView } from '../../judge/run-view.js';
import type { Suspect } from '../../model/finding.js';
import {
  BALANCER,
  compareSingleValue,
  identityComponent,
  MYSQL,
  nodeComponent,
  REDIS,
  settingComponent,
  singleSighting,
  type Topic,
} from '../topic.js';

type ReadValue = (judged: JudgedCase, view: RunView) => string | undefined;

const fromResults =
  ({ check, part }: { readonly check: string; readonly part?: string }, valueIn: ReadValue, nameIn?: ReadValue): Topic['read'] =>
  (view) =>
    casesOfCheck(view, check).flatMap((judged) => {
      if (judged.test.node === undefined || judged.test.part !== part) return [];
      return singleSighting(nodeComponent(judged.test.node), valueIn(judged, view), nameIn?.(judged, view));
    });

/** Reads `yes` if the test passed, and `no` if it failed with one of these codes. Any other failure leaves the setting unknown. */
const yesUnless =
  (...codes: readonly ResultCode[]): ReadValue =>
  (result) => {
    if (isPassedCase(result)) return 'yes';
    return failedWith(result, ...codes) ? 'no' : undefined;
  };

const compareYesOrNo = (ifYes: string, ifNo: string, ...touches: readonly Suspect[]) =>
  compareSingleValue((now) => ({ says: now === 'yes' ? ifYes : ifNo, touches }));

const database: Topic = {
  id: 'database-use',
  read: fromResults({ check: 'shared-database' }, yesUnless('token-unknown', 'row-not-seen')),
  compare: compareYesOrNo('now uses the shared database', 'stopped using the shared database', MYSQL),
};

const prefix: Topic = {
  id: 'cache-prefix',
  read: fromResults({ check: 'shared-cache', part: 'write' }, (result, { ctx }) => {
    if (failedWith(result, 'key-nowhere')) return 'nowhere in the shared Redis';
    // The result has `foundUnder` only if the cache key had an unexpected prefix.
    // A nonzero TTL shows that the key was found. Without `foundUnder`, it therefore had the declared prefix.
    const declaredPrefix = dataNumber(result, 'ttl') === 0 ? undefined : ctx.cluster.redis?.responsePrefix;
    const found = dataString(result, 'foundUnder') ?? declaredPrefix;
    return found === undefined ? undefined : `under "${found}"`;
  }),
  compare: compareSingleValue((now, was) => ({
    says: `keeps responses ${now} (was ${was})`,
    touches: [REDIS, settingComponent('response_cache.redis_key_prefix')],
  })),
};

/** Redis reports the remaining TTL, which falls as an entry ages. TTLs that differ by at most this much therefore count as equal. */
const TTL_TOLERANCE_SECONDS = 60;

const ttl: Topic = {
  id: 'cache-ttl',
  read: fromResults({ check: 'shared-cache', part: 'write' }, (result) => {
    const ttlSeconds = dataNumber(result, 'ttl');
    return ttlSeconds > 0 ? String(ttlSeconds) : undefined;
  }),
  compare: compareSingleValue((now, was) =>
    Math.abs(Number(now) - Number(was)) > TTL_TOLERANCE_SECONDS
      ? {
          says: `keeps responses for about ${roundUpSeconds(now)} s (was ${roundUpSeconds(was)} s)`,
          touches: [settingComponent('response_cache.ttl')],
        }
      : undefined,
  ),
};

/** Rounds up to a multiple of 10 s, so that nodes with the same setting share one line of the report. */
const roundUpSeconds = (seconds: string): number => Math.ceil(Number(seconds) / 10) * 10;

const otherEnvironments: Topic = {
  id: 'neighbour-prefix',
  read: (view) =>
    casesOfCheck(view, 'prefix-isolation').flatMap((result) => {
      const environment = dataString(result, 'environment');
      return environment === undefined ? [] : singleSighting({ factor: 'environment', level: environment }, dataString(result, 'prefix'));
    }),
  compare: compareSingleValue((now, was) => ({ says: `keeps responses under "${now}" (was under "${was}")` })),
};

const authentication: Topic = {
  id: 'authentication',
  read: fromResults({ check: 'identities', part: 'no-token' }, yesUnless('let-in')),
  compare: compareYesOrNo('now requires a token', 'stopped requiring a token', settingComponent('auth.enabled')),
};

const tokens: Topic = {
  id: 'tokens',
  read: fromResults({ check: 'identities', part: 'accepted' }, yesUnless('refused'), ({ test }) => test.identity),
  compare: compareSingleValue((now, _, name) => ({
    says: `now ${now === 'yes' ? 'accepts' : 'rejects'} the token of`,
    item: name,
    touches: [identityComponent(name)],
  })),
};

const sessions: Topic = {
  id: 'sessions',
  read: fromResults({ check: 'dashboard-session', part: 'honoured' }, yesUnless('session-refused')),
  compare: compareYesOrNo('now shares dashboard sessions with the other nodes', 'stopped sharing dashboard sessions with the other nodes'),
};

/** Each value is stored under the tested size, so that results for different sizes are not compared. */
const requestSize: Topic = {
  id: 'request-size',
  read: (view) =>
    casesOfCheck(view, 'request-size').flatMap((judged) => {
      const component = judged.test.node === undefined ? BALANCER : nodeComponent(judged.test.node);
      const testedSize = String(view.ctx.cluster.entry?.maxBodyBytes);
      return singleSighting(component, yesUnless('size-refused')(judged, view), testedSize);
    }),
  compare: compareYesOrNo('now accepts requests of the declared size', 'now rejects requests of the declared size'),
};

export const settingTopics = [database, prefix, ttl, otherEnvironments, authentication, tokens, sessions, requestSize];
