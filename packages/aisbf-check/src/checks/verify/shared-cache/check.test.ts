import { sumBy } from 'es-toolkit';
import { describe, expect, test } from 'vitest';
import { answered, unanswered } from '../../../../testing/checks/outcomes.js';
import { borrowed } from '../../../../testing/stored/borrowed.js';
import { type Edit, http, instead, patched, taking, type Where } from '../../../../testing/stored/edits.js';
import { directChatWith, guarded, inCooldown, onlyRoutes, providerError } from '../../../../testing/stored/guarded.js';
import { healthy } from '../../../../testing/stored/records.js';
import { goesRed } from '../../../../testing/stored/reds.js';
import { contextOf, rerun } from '../../../../testing/stored/rerun.js';
import type { Outcome, RedisResponse } from '../../../model/observation.js';
import type { ProbeRequest } from '../../../model/probe-request.js';
import { sharedCache } from './check.js';

const WRITE = 'aisbf-3/-/-/-/write';
// A record of a fault has random node names.
const [FAULTY, HEALTHY, OTHER_HEALTHY] = ['lodibadi', 'lokilozo', 'wenajece'];
const [HEALTHY_AISBF_1, FAULTY_AISBF_2, HEALTHY_AISBF_3] = ['lokiguha', 'guwebalo', 'xilokimu'];
const WITHOUT_REDIS = 'lodiceha';
const ABSENT = -2;
const redis = (response: Omit<RedisResponse, 'kind'>): Outcome => ({ kind: 'answered', answer: { kind: 'redis', ...response } });
const command =
  (name: string): Where =>
  (request) =>
    request.kind === 'redis' && request.op.name === name;

/** Sets the TTL that Redis reports for the entry after a chat through that node. */
const afterChat =
  (node: string, said: Outcome): Edit =>
  ({ question, outcome }) => {
    if (question.factors.node !== node || outcome.kind !== 'answered' || outcome.answer.kind !== 'bracket') return undefined;
    const after = outcome.answer.after.map((read) => ({ ...read, outcome: said }));
    return { outcome: { kind: 'answered', answer: { ...outcome.answer, after } } };
  };

const lives = (node: string, ttl: number): Edit => afterChat(node, redis({ ttl }));

/** That node returns a new completion for the prompts of these writers. */
const misses = (reader: string, writers: readonly string[]): Edit =>
  patched(
    (request) => request.kind === 'http' && request.factors.node === reader && writers.includes(request.chat?.variant ?? ''),
    ({ body }) => ({ body: JSON.stringify({ ...JSON.parse(body), id: 'new' }) }),
  );

/** The record holds the entries of one route: a healthy node needs no second try. */
const oneRoute = { routes: healthy().started.cluster.routes.filter(({ id }) => id === 'direct-alpha') };

const resultsOf = (...edits: readonly Edit[]) => rerun({ checks: [sharedCache], edits }).results;

goesRed(sharedCache, [
  {
    fault: 'other prefix',
    record: 'node-other-prefix@aisbf-3',
    test: `${FAULTY}/-/-/-/write`,
    code: 'key-elsewhere',
    data: { foundUnder: 'aisbf:blue:response:', expectedPrefix: 'aisbf:prod:response:', isDefault: false },
    stillGreen: [`${HEALTHY}/-/-/-/write`, `${HEALTHY}/-/-/-/read`],
  },
  {
    fault: 'default prefix',
    record: 'default-response-prefix',
    test: `${FAULTY}/-/-/-/write`,
    code: 'key-elsewhere',
    data: { isDefault: true },
  },
  {
    fault: 'default prefix, with more keys than one scan covers',
    test: WRITE,
    code: 'key-elsewhere',
    data: { foundUnder: 'aisbf:response:', isDefault: true },
    stillGreen: ['aisbf-1/-/-/-/write'],
    edits: [
      lives('aisbf-3', ABSENT),
      instead(command('scan'), redis({ keys: [], truncated: true })),
      instead(command('ttl'), ({ question }) => redis({ ttl: question.key.includes(' aisbf:response:') ? 600 : ABSENT })),
    ],
  },
  { fault: 'a node caches in memory', record: 'node-memory-cache@aisbf-2', test: `${FAULTY_AISBF_2}/-/-/-/write`, code: 'key-nowhere' },
  {
    fault: 'a node caches in memory',
    record: 'node-memory-cache@aisbf-2',
    test: `${FAULTY_AISBF_2}/-/-/-/read`,
    code: 'not-served-from-cache',
    data: { writer: HEALTHY_AISBF_3 },
    stillGreen: [`${HEALTHY_AISBF_1}/-/-/-/read`],
  },
  {
    fault: 'no other node wrote an entry',
    test: 'aisbf-1/-/-/-/read',
    status: 'not-evaluated',
    code: 'need-missing',
    cluster: { nodes: healthy().started.cluster.nodes.slice(0, 2) },
    edits: [lives('aisbf-2', ABSENT), instead(command('scan'), redis({ keys: [] }))],
  },
  {
    fault: 'the TTL is too long',
    record: 'ttl-too-long',
    test: `${FAULTY}/-/-/-/write`,
    code: 'ttl-too-long',
    data: { ttl: 604_800, max: 900 },
  },
  {
    fault: 'the TTL is too short',
    record: 'node-short-ttl@aisbf-3',
    test: `${FAULTY}/-/-/-/write`,
    code: 'ttl-too-short',
    data: { ttl: 95, usual: 600 },
    stillGreen: [`${HEALTHY}/-/-/-/write`, `${OTHER_HEALTHY}/-/-/-/write`],
  },
  { fault: 'the entry never expires', test: WRITE, code: 'ttl-missing', edits: [lives('aisbf-3', -1)] },
  { fault: 'redis down', record: 'redis-down', test: `${WITHOUT_REDIS}/-/-/-/write`, status: 'unknown', code: 'store-unreachable' },
  {
    fault: 'every chat fails',
    test: WRITE,
    status: 'unknown',
    code: 'inconclusive',
    cluster: oneRoute,
    edits: [instead(http({ node: 'aisbf-3', chat: true }), answered(500, { detail: 'Error code: 500' })), lives('aisbf-3', ABSENT)],
  },
  {
    fault: 'redis is gone after the chat',
    test: WRITE,
    status: 'unknown',
    code: 'store-unreachable',
    edits: [afterChat('aisbf-3', unanswered('store-refused'))],
  },
  {
    fault: 'chats get no response',
    test: WRITE,
    code: 'no-answer',
    cluster: oneRoute,
    edits: [instead(http({ node: 'aisbf-3', chat: true }), unanswered('reset')), lives('aisbf-3', ABSENT)],
  },
  { fault: 'a node is down', record: 'node-down@aisbf-2', test: `${FAULTY_AISBF_2}/-/-/-/write`, code: 'no-answer' },
  {
    fault: 'spends is not allowed',
    test: WRITE,
    status: 'not-evaluated',
    code: 'withheld',
    data: { because: 'effect-not-allowed' },
    cluster: { allow: [] },
  },
]);

test('does not report a short TTL if the response arrived long after the entry was written', () => {
  const isCacheProbe: Where = ({ kind, factors }) => kind === 'bracket' && factors.node === 'aisbf-3';
  const judge = (...edits: readonly Edit[]) => resultsOf(lives('aisbf-3', 300), ...edits).get(`shared-cache/${WRITE}`);
  expect(judge()).toMatchObject({ status: 'fail', code: 'ttl-too-short' });
  expect(judge(taking(isCacheProbe, 200_000))).toMatchObject({ status: 'pass' });
  // Another check sent the chat long before, and it was not sent again.
  expect(judge((one) => (isCacheProbe(one.question, one) ? { atMs: one.atMs + 200_000 } : undefined))).toMatchObject({ status: 'pass' });
});

test('does not fail a reader that misses an entry in its last second', () => {
  expect(resultsOf(lives('aisbf-1', 0), misses('aisbf-3', ['aisbf-1'])).get('shared-cache/aisbf-3/-/-/-/read')).toMatchObject({
    status: 'not-applicable',
    data: { because: 'expired', writer: 'aisbf-1' },
  });
});

const [A, B, C] = ['aisbf-1', 'aisbf-2', 'aisbf-3'];

test.each([
  ['a reader that misses everything', [misses(B, [A, C])], [B]],
  ['a writer that nobody can read', [misses(A, [B]), misses(C, [B])], [B]],
  ['a node that is both', [misses(A, [B]), misses(B, [A, C])], [B, B]],
  ['no node if every read misses', [misses(A, [B]), misses(B, [C]), misses(C, [A])], [undefined, undefined, undefined]],
])('cache misses are attributed to %s', (_, edits, named) => {
  // A healthy run reads each entry through one node only. Any other reader gets the writer's completion too, unless it misses.
  const written = new Map<string | undefined, Outcome>();
  const hits: Edit = ({ question, outcome }) => {
    if (question.kind !== 'http' || question.chat === undefined) return undefined;
    if (question.chat.variant === undefined) written.set(question.factors.node, outcome);
    return { outcome: written.get(question.chat.variant) ?? outcome };
  };
  const missed = [...resultsOf(hits, ...edits).values()].filter(({ code }) => code === 'not-served-from-cache');
  expect(missed.map(({ data }) => data['faultyNode'])).toEqual(named);
});

test('if the first route is not cached on any node, another route shows that the nodes use the cache', () => {
  const isFirstRoute = (request: ProbeRequest): boolean => JSON.stringify(request).includes('"model":"alpha/');
  const firstEntry = healthy().observations.find(({ question }) => question.kind === 'bracket' && isFirstRoute(question));
  const entryOnlyOfOtherRoutes: Edit = (stored) => {
    const { question } = stored;
    if (question.kind !== 'bracket' || firstEntry === undefined) return undefined;
    return lives(question.factors.node ?? '', isFirstRoute(question) ? ABSENT : 600)({ ...stored, outcome: firstEntry.outcome });
  };
  const results = resultsOf(entryOnlyOfOtherRoutes, instead(command('scan'), redis({ keys: [] })));
  expect(results.get(`shared-cache/${WRITE}`)).toMatchObject({ status: 'pass', data: { ttl: 600 } });
});

test('reads an entry with the limit that the nodes added from their own files', () => {
  const record = { ...healthy(), started: { ...healthy().started, probes: 3 } };
  const edits = [
    borrowed(healthy()),
    ...record.started.cluster.nodes.map(({ id }) => lives(id, ABSENT)),
    instead(command('scan'), redis({ keys: ['aisbf:prod:response:endpoint:e|model:m|msgs:0|temp:1.0|max_tokens:900'] })),
    instead(command('ttl'), redis({ ttl: 600 })),
  ];
  const { sent } = rerun({ record, checks: [sharedCache], cluster: oneRoute, edits });
  const reads = sent.filter((request) => request.kind === 'http' && request.chat?.variant !== undefined);
  expect(reads).toMatchObject(Array(3).fill({ body: { max_tokens: 900 } }));
});

test('a cache in MySQL is the reason why three nodes read no shared entry', () => {
  const mysql = { ...(healthy().started.cluster.mysql ?? expect.unreachable()), responseCache: true };
  expect(sharedCache.untested?.(contextOf(healthy(), { mysql }))).toContain('is in MySQL');
});

test('the worst case of a read has the chats of all its parts', () => {
  const read = { check: sharedCache.id, node: 'aisbf-1', part: 'read' };
  const parts = sharedCache.worstCaseParts?.(read, contextOf()) ?? [];
  expect(sharedCache.worstCase(read, contextOf()).completions).toBe(sumBy(parts, ({ completions }) => completions));
});

describe('if a member of the only rotation does not work', () => {
  const failing = instead(directChatWith('beta'), providerError(402));
  const emptyScan = instead(command('scan'), redis({ keys: [] }));
  const run = (...edits: readonly Edit[]) =>
    rerun({ checks: [sharedCache], cluster: onlyRoutes('support-private'), edits: [...edits, noRotationChat, guarded()] }).results;
  const noRotationChat = instead(
    (request) =>
      (request.kind === 'bracket' ? request.stimuli : [request]).some((sent) => sent.kind === 'http' && sent.chat?.kind === 'rotation'),
    { kind: 'withheld', because: 'would-trip-cooldown', detail: 'beta has failed' },
  );

  test.each([
    ['fails', failing],
    ['is in cooldown', inCooldown('beta')],
  ])('because it %s, another member proves the cache', (_, edit) => {
    expect([...run(edit).values()].map(({ status }) => status)).toEqual(Array(6).fill('pass'));
    expect(run(edit, lives('aisbf-3', ABSENT), emptyScan).get(`shared-cache/${WRITE}`)?.code).toBe('key-nowhere');
  });

  test('and neither does the other, no node passes or fails', () => {
    expect([...run(failing, inCooldown('alpha')).values()].map(({ status }) => status)).toEqual(Array(6).fill('not-evaluated'));
  });
});
