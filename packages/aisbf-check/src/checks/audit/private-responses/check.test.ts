import { expect, test } from 'vitest';
import { answered, unanswered } from '../../../../testing/checks/outcomes.js';
import { type Edit, http, instead, type Where } from '../../../../testing/stored/edits.js';
import { namedIn } from '../../../../testing/stored/random-names.js';
import { healthy } from '../../../../testing/stored/records.js';
import { goesRed } from '../../../../testing/stored/reds.js';
import { rerun } from '../../../../testing/stored/rerun.js';
import type { HttpRequest } from '../../../model/probe-request.js';
import { privateResponses } from './check.js';

const checks = [privateResponses];
const kept = '-/-/-/balancer/kept';
const concurrent = '-/-/-/balancer/concurrent';

const isListing = ({ path }: HttpRequest): boolean => path !== '/';
const atBalancer =
  (isChosen: (request: HttpRequest) => boolean): Where =>
  (request) =>
    request.kind === 'http' && request.to.kind === 'balancer' && isChosen(request);
/** The content that the owner gets on that path. */
const LISTING = answered(200, { chat: { model_name: 'chat', models: [] } });
const NO_TOKEN = answered(401, { error: 'Missing or invalid Authorization header.' });

goesRed(privateResponses, [
  {
    fault: 'the balancer caches responses regardless of the token',
    record: 'balancer-keeps-responses',
    test: kept,
    code: 'misdelivered',
    data: {
      owner: namedIn('balancer-keeps-responses', 'ops'),
      readers: ['a client without a token', namedIn('balancer-keeps-responses', 'probe')],
      misdelivered: 2,
      of: 2,
    },
    stillGreen: [concurrent],
  },
  {
    fault: 'the balancer mixes up responses to requests that are sent at once',
    test: concurrent,
    code: 'misdelivered',
    stillGreen: [kept],
    edits: [
      instead(http({ path: '/api/rotations', identity: 'ops' }), LISTING),
      instead(({ factors }) => factors.entry === 'direct', NO_TOKEN),
      instead(
        atBalancer(({ path, bearer, inTurn }) => path.startsWith('/api/rotations') && bearer.kind === 'none' && inTurn === undefined),
        LISTING,
      ),
    ],
  },
  {
    fault: 'authentication is off on one node, which serves the listings',
    test: kept,
    status: 'unknown',
    code: 'inconclusive',
    data: { because: 'authentication-off' },
    edits: [
      instead(({ factors }) => factors.entry === 'direct', NO_TOKEN),
      instead(http({ node: 'aisbf-2' }), LISTING),
      instead(atBalancer(isListing), LISTING),
    ],
  },
  {
    fault: 'the balancer does not respond',
    test: kept,
    status: 'unknown',
    code: 'inconclusive',
    data: { because: 'not-accepted' },
    edits: [instead(http({ balancer: true }), unanswered('refused'))],
  },
]);

test('probes the nodes only if the balancer returned a success to another client', () => {
  const { sent, results } = rerun({ checks });
  expect([...results.values()].map(({ status }) => status)).toEqual(['pass', 'pass']);
  expect(sent.every((request) => request.kind === 'http' && request.to.kind === 'balancer')).toBe(true);
});

/** The balancer refuses some requests itself, with a page of its own. */
const closing = (isRefused: (request: HttpRequest) => boolean, status = 403): Edit =>
  instead(atBalancer(isRefused), answered(status, '<h1>Forbidden</h1>', { headers: { 'content-type': 'text/html', server: 'nginx' } }));

test('does not count listings that the balancer blocks for every client as a coverage gap', () => {
  const { results } = rerun({ checks, edits: [closing(isListing)] });
  for (const testCase of [kept, concurrent])
    expect(results.get(`private-responses/${testCase}`)).toMatchObject({ status: 'not-applicable', data: { because: 'not-exposed' } });
});

test.each([
  ['that fail', closing(isListing, 502)],
  ['that are blocked for only some clients', closing((request) => isListing(request) && request.bearer.kind === 'identity')],
])('listings %s prove nothing', (_, edit) => {
  const { results } = rerun({ checks, edits: [edit] });
  expect(results.get(`private-responses/${kept}`)).toMatchObject({ status: 'unknown', data: { because: 'not-accepted' } });
});

test('never reads the listing of an ordinary user', () => {
  const identities = healthy().started.cluster.identities.filter(({ harness }) => harness !== true);
  const { sent } = rerun({ checks, cluster: { identities } });
  expect(sent.some((request) => request.kind === 'http' && request.path.startsWith('/api/u/'))).toBe(false);
  const { results } = rerun({ checks, cluster: { identities: identities.filter(({ id }) => id === 'alice') } });
  expect(results.get(`private-responses/${kept}`)).toMatchObject({ status: 'not-evaluated', data: { declare: 'identities' } });
});
