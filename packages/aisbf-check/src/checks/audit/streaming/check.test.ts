import { expect, test } from 'vitest';
import { answered, unanswered } from '../../../../testing/checks/outcomes.js';
import { type Edit, http, instead, patched, type Where } from '../../../../testing/stored/edits.js';
import { goesRed } from '../../../../testing/stored/reds.js';
import { type Rerun, rerun } from '../../../../testing/stored/rerun.js';
import { unnamed } from '../../../../testing/stored/upstream-names.js';
import { streaming } from './check.js';

const NODES = ['aisbf-1', 'aisbf-2', 'aisbf-3'];
const direct = (node: string): string => `${node}/ops/direct-beta/direct/-`;
const BALANCER = '-/ops/direct-beta/balancer/-';

const isStream: Where = (request) => request.kind === 'http' && request.chat?.stream === true;
/** Selects streams that were sent directly or through the balancer. */
const streamsOf =
  (node: string): Where =>
  (request, one) =>
    isStream(request, one) && (http({ node })(request, one) || http({ balancer: node })(request, one));

/** Replaces the events in the streams of aisbf-3. */
const withEvents = (change: (events: readonly string[]) => readonly string[]): readonly Edit[] => [
  patched(streamsOf('aisbf-3'), ({ body }) => ({ body: `${change(body.trim().split('\n\n')).join('\n\n')}\n\n` })),
];
const isLastChunk = (event: string): boolean => event.includes('"stop"');

/** Makes these streams arrive in 5 chunks, the given milliseconds apart. */
const apart = (where: Where, gapMs: number): Edit => patched(where, () => ({ arrivalsMs: [0, 1, 2, 3, 4].map((nth) => 20 + nth * gapMs) }));

const garbage = (defect: string) => ({ test: direct('aisbf-3'), code: 'garbage', data: { defects: [defect] } });

goesRed(streaming, [
  {
    fault: 'the balancer buffers streams',
    record: 'balancer-buffers-streams',
    test: '-/ops/direct-beta/balancer/-',
    code: 'buffered',
    data: { provider: 'beta', tries: 3, spreadMs: 0, elsewhereMs: 278 },
    stillGreen: ['aisbf-3/ops/direct-beta/direct/-', 'aisbf-2/ops/direct-beta/direct/-'],
  },
  {
    fault: 'the balancer buffers streams and does not name the upstream',
    test: BALANCER,
    code: 'buffered',
    cluster: { entry: { url: 'http://balancer' } },
    edits: [apart(isStream, 50), apart(http({ balancer: true }), 0), unnamed],
  },
  {
    fault: 'one node buffers streams',
    record: 'node-buffers-streams@aisbf-2',
    test: 'aisbf-2/admin/direct-beta/direct/-',
    code: 'buffered',
    stillGreen: ['aisbf-1/admin/direct-beta/direct/-', '-/admin/direct-beta/balancer/-'],
  },
  {
    fault: 'streams of a node lack their last chunk and the terminator',
    test: direct('aisbf-3'),
    code: 'garbage',
    stillGreen: [direct('aisbf-1')],
    edits: withEvents((events) => events.slice(0, -1).filter((event) => !isLastChunk(event))),
  },
  {
    fault: 'chunks come out of order',
    ...garbage('goes-on-after-its-end'),
    edits: withEvents((events) => [...events.filter(isLastChunk), ...events.filter((event) => !isLastChunk(event))]),
  },
  {
    fault: 'chunks of another completion are mixed in',
    ...garbage('several-completions'),
    edits: withEvents((events) => events.map((event, at) => (at === 1 ? event.replace('chatcmpl-', 'chatcmpl-other-') : event))),
  },
  {
    fault: 'a node returns a web page for streams only',
    test: direct('aisbf-3'),
    code: 'garbage',
    stillGreen: [direct('aisbf-1')],
    edits: [instead(streamsOf('aisbf-3'), answered(200, '<html>'))],
  },
  {
    fault: 'streams break off through one node, chats do not',
    test: direct('aisbf-3'),
    code: 'no-answer',
    edits: [instead(streamsOf('aisbf-3'), unanswered('refused'))],
  },
  {
    fault: 'direct streams also arrive all at once',
    test: BALANCER,
    status: 'not-applicable',
    code: 'not-declared',
    data: { because: 'one-piece' },
    stillGreen: [direct('aisbf-1')],
    edits: [patched(isStream, () => ({ arrivalsMs: [200] }))],
  },
  {
    fault: 'a node does not respond',
    record: 'node-down@aisbf-2',
    test: 'aisbf-2/admin/direct-beta/direct/-',
    status: 'not-evaluated',
    code: 'need-missing',
    stillGreen: ['aisbf-1/admin/direct-beta/direct/-'],
  },
  {
    fault: 'a stream would put the provider into cooldown on this release',
    test: 'aisbf-1/ops/direct-alpha/direct/-',
    status: 'not-applicable',
    code: 'not-declared',
  },
]);

const failuresIn = ({ results }: Rerun) => [...results].filter(([, { status }]) => status === 'fail');

test.each([
  ['of a provider that responds all at once', [0, 0, 0.25]],
  ['of which one was stretched by a stall of this process', [15, 12, 200]],
])('streams %s are not reported as buffered', (_what, gaps) => {
  const run = rerun({ checks: [streaming], edits: gaps.map((gap, nth) => apart(streamsOf(`aisbf-${nth + 1}`), gap)) });
  expect(failuresIn(run)).toEqual([]);
  expect(run.results.get(`streaming/${direct('aisbf-2')}`)).toMatchObject({ status: 'pass' });
});

test('repeats a single gradual stream before it reports other nodes as buffering', () => {
  let streams = 0;
  const isFirstOfThird: Where = (request, one) => streamsOf('aisbf-3')(request, one) && streams++ === 0;
  const run = rerun({ checks: [streaming], edits: [apart(isStream, 0), apart(isFirstOfThird, 50)] });
  expect(failuresIn(run)).toEqual([]);
  expect(run.sent.filter((one) => one.kind === 'http' && one.chat?.stream === true && one.factors.node === 'aisbf-3')).toHaveLength(3);
});

test('sends no stream that would harm a provider, and sends a direct chat before every stream', () => {
  const { sent } = rerun({ checks: [streaming], edits: [apart(isStream, 50)] });
  const chats = sent.flatMap((request) => (request.kind === 'http' && request.chat !== undefined ? [request] : []));
  const streams = chats.filter(({ chat }) => chat?.stream === true);
  expect(streams.map(({ factors }) => factors.provider)).toEqual(['beta', 'beta', 'beta', 'beta']);
  for (const node of NODES) {
    const own = chats.filter(({ factors }) => factors.node === node && factors.provider === 'beta');
    expect(own.map(({ chat }) => chat?.stream ?? false)).toEqual([false, true]);
  }
});

test.each([
  ['in time', 220, 'chat-model', 'gzip'],
  ['only after their node stood still', 12_000, 'chat-model', undefined],
  ['from another model than the controls', 220, 'other-model', undefined],
])('compressed streams that arrive in one piece %s', (_, arrivalMs, model, encoding) => {
  const acceptsGzip: Where = (request, one) => isStream(request, one) && request.kind === 'http' && request.headers === undefined;
  const held = patched(acceptsGzip, ({ headers, body }) => ({
    headers: { ...headers, 'content-encoding': 'gzip' },
    body: body.replaceAll('chat-model', model),
    arrivalsMs: [arrivalMs],
  }));
  const result = rerun({ checks: [streaming], edits: [apart(isStream, 50), held] }).results.get(`streaming/${direct('aisbf-1')}`);
  expect([result?.status, result?.data['encoding']]).toEqual([encoding === undefined ? 'pass' : 'fail', encoding]);
});
