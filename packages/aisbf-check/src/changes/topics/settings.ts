/** Detects changes between runs in settings that no node exposes. Their values are inferred from the results of the checks that test their effect. */

import { casesOf, count, failedWith, passed, type ResultCode, text } from '../../judge/result-queries.js';
import type { JudgedCase, RunView } from '../../judge/run-view.js';
import type { Suspect } from '../../model/finding.js';
import { BALANCER, compareSingleValue, identity, MYSQL, node, REDIS, setting, singleSighting, type Topic } from '../topic.js';

type ReadValue = (result: JudgedCase, view: RunView) => string | undefined;

/** Builds a reader that takes one value for each node from the results of one part of a check. */
const fromResults =
  (check: string, part: string | undefined, valueIn: ReadValue, nameIn?: ReadValue): Topic['read'] =>
  (view) =>
    casesOf(view, check).flatMap((result) =>
      result.cell.node === undefined || result.cell.part !== part
        ? []
        : singleSighting(node(result.cell.node), valueIn(result, view), nameIn?.(result, view)),
    );

/** Reads `yes` if the test passed, and `no` if it failed with one of these codes. Any other failure leaves the setting unknown. */
const yesUnless =
  (...codes: readonly ResultCode[]): ReadValue =>
  (result) => {
    if (passed(result)) return 'yes';
    return failedWith(result, ...codes) ? 'no' : undefined;
  };

const compareYesOrNo = (words: string, ...touches: readonly Suspect[]) =>
  compareSingleValue((now) => ({ says: `${now === 'yes' ? 'now' : 'no longer'} ${words}`, touches }));

const database: Topic = {
  id: 'database-use',
  read: fromResults('shared-database', undefined, yesUnless('token-unknown', 'row-not-seen')),
  compare: compareYesOrNo('uses the shared database', MYSQL),
};

const prefix: Topic = {
  id: 'cache-prefix',
  read: fromResults('shared-cache', 'write', (result, { ctx }) => {
    if (failedWith(result, 'key-nowhere')) return 'nowhere in the shared Redis';
    const found = text(result, 'foundUnder') ?? (count(result, 'ttl') === 0 ? undefined : ctx.cluster.redis?.responsePrefix);
    return found === undefined ? undefined : `under "${found}"`;
  }),
  compare: compareSingleValue((now, was) => ({
    says: `keeps responses ${now} (was ${was})`,
    touches: [REDIS, setting('response_cache.redis_key_prefix')],
  })),
};

/** Redis reports the remaining TTL, and an entry may be this old when it is read. Smaller differences are ignored. */
const MAX_AGE_SECONDS = 60;

const ttl: Topic = {
  id: 'cache-ttl',
  read: fromResults('shared-cache', 'write', (result) => (count(result, 'ttl') > 0 ? String(count(result, 'ttl')) : undefined)),
  compare: compareSingleValue((now, was) =>
    Math.abs(Number(now) - Number(was)) > MAX_AGE_SECONDS
      ? { says: `keeps responses for about ${roughly(now)} s (was ${roughly(was)} s)`, touches: [setting('response_cache.ttl')] }
      : undefined,
  ),
};

/** Rounds up to 10 s, so that nodes with the same setting share one line. */
const roughly = (seconds: string): number => Math.ceil(Number(seconds) / 10) * 10;

const neighbours: Topic = {
  id: 'neighbour-prefix',
  read: (view) =>
    casesOf(view, 'prefix-isolation').flatMap((result) => {
      const level = text(result, 'environment');
      return level === undefined ? [] : singleSighting({ factor: 'environment', level }, text(result, 'prefix'));
    }),
  compare: compareSingleValue((now, was) => ({ says: `keeps responses under "${now}" (was under "${was}")` })),
};

const authentication: Topic = {
  id: 'authentication',
  read: fromResults('identities', 'no-token', yesUnless('let-in')),
  compare: compareYesOrNo('requires a token', setting('auth.enabled')),
};

const tokens: Topic = {
  id: 'tokens',
  read: fromResults('identities', 'accepted', yesUnless('refused'), ({ cell }) => cell.identity),
  compare: compareSingleValue((now, _, name) => ({
    says: `${now === 'yes' ? 'now' : 'no longer'} accepts the token of`,
    item: name,
    touches: [identity(name)],
  })),
};

const sessions: Topic = {
  id: 'sessions',
  read: fromResults('dashboard-session', 'honoured', yesUnless('session-refused')),
  compare: compareYesOrNo('shares dashboard sessions with the other nodes'),
};

/** The tested size is part of the name, so that results for different sizes are not compared. */
const requestSize: Topic = {
  id: 'request-size',
  read: (view) =>
    casesOf(view, 'request-size').flatMap((result) => {
      const component = result.cell.node === undefined ? BALANCER : node(result.cell.node);
      return singleSighting(component, yesUnless('size-refused')(result, view), String(view.ctx.cluster.entry?.maxBodyBytes));
    }),
  compare: compareYesOrNo('accepts requests of the declared size'),
};

export const settingTopics = [database, prefix, ttl, neighbours, authentication, tokens, sessions, requestSize];
