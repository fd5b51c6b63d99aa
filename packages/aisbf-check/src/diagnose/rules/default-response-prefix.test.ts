import { expect, it } from 'vitest';
import { checksNamed } from '../../../testing/stored/checks-named.js';
import { diagnosedRerun } from '../../../testing/stored/diagnosed.js';
import { type Edit, instead } from '../../../testing/stored/edits.js';
import { healthy, stored } from '../../../testing/stored/records.js';
import { rewritten } from '../../../testing/stored/store-responses.js';
import type { Neighbour, RedisTarget } from '../../cluster-file/cluster.js';
import type { RedisResponse } from '../../model/observation.js';
import type { ProbeRequest, RedisRequest } from '../../model/probe-request.js';
import { countByPrefix } from '../../runner/transports/stores/count-prefixes.js';

const WARNING = 'response-prefix-may-be-shared';
const stateKey = (prefix: string): string => `${prefix}aisbf:provider_manual_disabled:global:alpha`;
const responseKey = (prefix: string): string => `${prefix}endpoint:|model:general|msgs:6f24fcfe2f4a1d12|temp:1.0`;
const OURS = [stateKey('aisbf:prod:'), responseKey('aisbf:response:')];
const STAGING: Neighbour = { name: 'staging', cachePrefix: 'aisbf:staging:' };

function responseTo(op: RedisRequest['op'], keys: readonly string[]): RedisResponse | undefined {
  if (op.name === 'count-by-prefix') return { kind: 'redis', ...countByPrefix(keys, op.prefixes, new RegExp(op.like ?? '')) };
  return op.name === 'scan' ? { kind: 'redis', keys: keys.filter((key) => key.includes(op.pattern.replaceAll('*', ''))) } : undefined;
}

const redisHolding =
  (keys: readonly string[]): Edit =>
  ({ question }) => {
    const answer = question.kind === 'redis' ? responseTo(question.op, keys) : undefined;
    return answer && { outcome: { kind: 'answered', answer } };
  };

interface Setup {
  readonly keys?: readonly string[];
  readonly neighbours?: readonly Neighbour[];
  readonly redis?: Partial<RedisTarget>;
  readonly edits?: readonly Edit[];
  readonly readOnly?: true;
}

function findingsOf({ keys = [], neighbours = [], redis, edits = [], readOnly }: Setup, record = healthy()) {
  const declared = record.started.cluster.redis ?? expect.fail('the record has no Redis');
  const cluster = { neighbours, redis: { ...declared, responsePrefix: 'aisbf:response:', ...redis }, ...(readOnly && { allow: [] }) };
  const checks = checksNamed('prefix-isolation', 'shared-cache');
  return diagnosedRerun({ record, checks, cluster, edits: [redisHolding([...OURS, ...keys]), ...edits] }).findings;
}

const idsOf = (...setup: Parameters<typeof findingsOf>): readonly string[] => findingsOf(...setup).map(({ id }) => id);

it.each<readonly [string, Setup]>([
  ['an undeclared environment has keys', { keys: [stateKey('aisbf:staging:')] }],
  ['a neighbour has only a cache prefix', { neighbours: [STAGING], readOnly: true }],
  ['an environment lies below our cache prefix', { keys: [stateKey('aisbf:prod:test:')] }],
  ['only one of two environments shows its own response prefix', { keys: [stateKey('a:'), stateKey('b:'), responseKey('a:responses:')] }],
])('warns of the default response prefix if %s', (_, setup) => {
  expect(findingsOf(setup).find(({ id }) => id === WARNING)).toMatchObject({
    severity: 'warning',
    title: 'Another environment may share the response prefix aisbf:response:',
    firstCheck: expect.stringMatching(/`probe`.*--allow spends/),
  });
});

const entriesNowhere = rewritten(
  ({ kind }) => kind === 'bracket',
  (response) => {
    const outcome = { kind: 'answered', answer: { kind: 'redis', ttl: -2 } } as const;
    return response.kind === 'bracket'
      ? { ...response, after: response.after.map((read) => ({ ...read, outcome, satisfied: false })) }
      : undefined;
  },
);

it.each<readonly [string, Setup]>([
  ['the cluster is alone', {}],
  ['the cluster is alone and its cache prefix is not declared', { redis: { cachePrefix: 'aisbf:' } }],
  ['other applications have keys', { keys: ['shop:session:1', 'wiki:aisbf:page'] }],
  ['our prefix is not the default', { neighbours: [STAGING], redis: { responsePrefix: 'aisbf:prod:response:' } }],
  ['the neighbour declares another prefix', { neighbours: [{ ...STAGING, responsePrefix: 'aisbf:staging:response:' }] }],
  ['responses lie below the prefix of the neighbour', { neighbours: [STAGING], keys: [responseKey('aisbf:staging:response:')] }],
  ['responses lie under an unrelated prefix', { keys: [stateKey('staging:'), responseKey('aisbf:response:staging:')] }],
  ['the response cache is declared to be elsewhere', { neighbours: [STAGING], redis: { responseCache: false } }],
  ['chats show that the response cache is elsewhere', { neighbours: [STAGING], edits: [entriesNowhere] }],
])('does not warn if %s', (_, setup) => {
  expect(idsOf(setup)).not.toContain(WARNING);
});

it('the probe of a neighbour turns the warning into an error, if chats are allowed', () => {
  const record = stored('shared-prefix@staging');
  const neighbours = record.started.cluster.neighbours.map(({ responsePrefix: _, ...neighbour }) => neighbour);
  expect(idsOf({ neighbours, readOnly: true }, record)).toContain(WARNING);
  // The record looked under the declared prefix of the neighbour and then under ours. Now only the second look is left.
  const throughNeighbour = (request: ProbeRequest): boolean =>
    request.kind === 'bracket' && request.stimuli.some((chat) => chat.kind === 'http' && chat.to.kind === 'neighbour');
  const recorded = record.observations.find(({ question }) => throughNeighbour(question)) ?? expect.fail('the record has no such chat');
  const onlyOurs = rewritten(throughNeighbour, (response) =>
    response.kind === 'bracket' ? { ...response, after: response.after.slice(-1) } : undefined,
  );
  const proven = idsOf({ neighbours, edits: [instead(throughNeighbour, recorded.outcome), onlyOurs] }, record);
  expect(proven).toContain('prefix-shared-with-environment');
  expect(proven).not.toContain(WARNING);
});
