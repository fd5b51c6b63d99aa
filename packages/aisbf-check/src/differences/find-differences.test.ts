import { describe, expect, it } from 'vitest';
import { answered, unanswered } from '../../testing/checks/outcomes.js';
import { httpRequest, judged, observed, viewOf } from '../../testing/report/a-view.js';
import type { JudgedCase } from '../judge/run-view.js';
import { cacheMarker } from '../model/cache-marker.js';
import type { HttpResponse, Observation, Outcome } from '../model/observation.js';
import type { HttpRequest } from '../model/probe-request.js';
import type { TestResult } from '../model/test-result.js';
import { differenceText } from '../report/differences/difference-text.js';
import { findDifferences } from './find-differences.js';

/** A request with its response, and the result of the test that cites it. A side request has no test. */
interface Exchange {
  readonly observation: Observation;
  readonly test: JudgedCase | undefined;
}

let sentCount = 0;

function sent(target: string, request: Partial<HttpRequest>, outcome: Outcome, status?: TestResult['status']): Exchange {
  const key = `request ${sentCount++}`;
  const question = httpRequest(target, { key, ...(target === 'balancer' && { to: { kind: 'balancer' } }), ...request });
  const test = request.step === undefined ? { check: 'built-in', part: key } : { check: 'specs', node: target, part: 'lookup' };
  const factors = target === 'balancer' ? ({ entry: 'balancer' } as const) : { node: target };
  return { observation: { ...observed(question), outcome }, test: status && { ...judged(test, status, '', [key]), factors } };
}

function linesOf(exchanges: readonly Exchange[]): readonly string[] {
  const tests = exchanges.flatMap(({ test }) => test ?? []);
  const view = viewOf(
    tests,
    exchanges.map(({ observation }) => observation),
  );
  const failure = { finding: null, tests: tests.filter(({ result }) => result.status !== 'pass') };
  return findDifferences(view, [failure])
    .map(differenceText)
    .flatMap(({ request, rows }) => [request, ...rows.map(({ targets, response }) => `  ${targets}: ${response}`)]);
}

const CHAT = { method: 'POST', path: '/api/v1/chat/completions' } as const;

const control = (provider: string): Partial<HttpRequest> => ({
  ...CHAT,
  body: { model: `${provider}/m`, messages: [{ role: 'user', content: `prompt ${sentCount}` }] },
  chat: { kind: 'direct', providers: [provider] },
});

const specChat = (): Partial<HttpRequest> => ({
  ...CHAT,
  body: { model: 'rotation/r', messages: [{ role: 'user', content: `Where is my order?${cacheMarker(sentCount)}` }] },
  chat: { kind: 'rotation', providers: ['alpha', 'beta'] },
  step: {},
});

const completion = (model = 'm', reason = 'stop'): Outcome =>
  answered(200, { id: `id-${sentCount}`, model, choices: [{ message: { role: 'assistant', content: 'ok' }, finish_reason: reason }] });

const error = (status: number, detail: string, more: Partial<HttpResponse> = {}): Outcome => answered(status, { detail }, more);
const ok = (more: Partial<HttpResponse> = {}): Outcome => answered(200, {}, more);
const via = (node: string): Partial<HttpResponse> => ({ servedBy: { raw: node, node } });
const NOT_SENT: Outcome = { kind: 'withheld', because: 'would-trip-cooldown', detail: '' };
const BAD_KEY = error(500, "Error code: 401 - {'error': {'message': 'This API key is not valid.'}}");

describe('what is shown', () => {
  it('has the controls of the providers of a spec that was not sent, and no others', () => {
    expect(
      linesOf([
        sent('n2', specChat(), NOT_SENT, 'not-evaluated'),
        sent('n1', control('beta'), completion()),
        sent('n3', control('beta'), BAD_KEY),
        sent('n2', control('beta'), BAD_KEY),
        sent('n2', control('gamma'), error(500, 'Out of credit')),
      ]),
    ).toEqual(['POST /api/v1/chat/completions beta/m as ops', '  n2, n3: 500 "Error code: 401 - This API key is not valid."', '  n1: 200']);
  });

  it("begins with the spec's own request, and then has the controls and the requests of other tests", () => {
    const lines = linesOf([
      sent('n2', {}, unanswered('reset'), 'fail'),
      sent('n2', control('beta'), BAD_KEY),
      sent('n2', specChat(), completion('spare', 'length'), 'fail'),
      sent('n1', specChat(), completion('best'), 'pass'),
    ]);
    expect(lines).toEqual([
      'POST /api/v1/chat/completions rotation/r as ops, spec "lookup"',
      '  n2: 200 by spare, finish reason length',
      '  n1: 200 by best, finish reason stop',
      'POST /api/v1/chat/completions beta/m as ops',
      '  n2: 500 "Error code: 401 - This API key is not valid."',
      'GET /health as ops',
      '  n2: no response (connection reset)',
    ]);
  });

  it('has the text of a page that a node passed on in place of a completion', () => {
    const page = answered(200, {}, { body: JSON.stringify('<html><body><h1>Blocked by policy</h1></body></html>') });
    const [, row] = linesOf([sent('n1', control('beta'), page, 'fail'), sent('n2', control('beta'), completion(), 'pass')]);
    expect(row).toBe('  n1: 200 "Blocked by policy"');
  });

  it('has one entry for the same redirect on many paths, without its query', () => {
    const exchanges = ['/a', '/b', '/c'].flatMap((path) => [
      sent('balancer', { path }, answered(302, '', { headers: { location: `http://balancer.test/sso?code=${path}` } }), 'fail'),
      sent('n1', { path }, ok(), 'pass'),
    ]);
    expect(linesOf(exchanges)).toEqual(['GET /a as ops (and 2 other requests)', '  balancer: 302 to /sso, no upstream named', '  n1: 200']);
  });

  it('names an upstream that is no declared node', () => {
    const lines = linesOf([
      sent('balancer', { path: '/?mark=0123456789ab' }, ok({ servedBy: { raw: '10.0.0.9:1701' } }), 'fail'),
      sent('balancer', { path: '/?mark=ba9876543210' }, ok(via('n1'))),
    ]);
    expect(lines).toEqual([
      'GET / as ops',
      '  balancer (1 of 2): 200, upstream 10.0.0.9:1701 (no declared node)',
      '  balancer (1 of 2): 200',
    ]);
  });

  it('does not depend on the order of the responses', () => {
    const exchanges = ['alpha', 'beta'].flatMap((name) => [
      sent('n1', control(name), completion(), 'pass'),
      sent('n2', control(name), BAD_KEY, 'fail'),
    ]);
    expect(linesOf(exchanges.toReversed())).toEqual(linesOf(exchanges));
  });

  it('falls back to side requests on the failing target', () => {
    const lines = linesOf([
      sent('n2', {}, ok(), 'fail'),
      sent('n2', { path: '/version' }, error(507, 'Disk full')),
      sent('n1', { path: '/version' }, ok()),
      sent('n3', { path: '/other' }, error(500, 'Unrelated')),
      sent('n1', { path: '/other' }, ok()),
    ]);
    expect(lines).toEqual(['GET /version as ops', '  n2: 507 "Disk full"', '  n1: 200']);
  });

  it('has an error that a node reports with status 200', () => {
    const lines = linesOf([sent('n1', control('beta'), answered(200, { error: { message: 'Quota exceeded' } }), 'fail')]);
    expect(lines.at(-1)).toBe('  n1: 200 "Quota exceeded"');
  });

  it('stays short with 200 nodes that each have an error of their own', () => {
    const wordOf = (index: number): string => `${'x'.repeat(index % 15)} ${'y'.repeat(index / 15)}`;
    const exchanges = Array.from({ length: 200 }, (_, index) => [
      sent(`n${index}`, {}, error(500, wordOf(index)), 'fail'),
      sent(`n${index}`, { path: '/version' }, index === 0 ? ok() : unanswered('refused'), index === 0 ? 'pass' : 'fail'),
    ]);
    const lines = linesOf(exchanges.flat());
    expect(lines).toHaveLength(9);
    expect(lines).toContain('  n1, n2, n3 and 196 others: no response (connection refused)');
    expect(lines).toContain('  others: 196 more responses');
  });
});

describe('what is left out', () => {
  it('is a balancer that passes on the response of the node that it names', () => {
    const lines = linesOf([
      sent('n1', {}, ok(), 'pass'),
      sent('n2', {}, error(500, 'Boom'), 'fail'),
      sent('balancer', {}, ok(via('n1'))),
      sent('balancer', {}, error(500, 'Boom', via('n2'))),
    ]);
    expect(lines).toEqual(['GET /health as ops', '  n2: 500 "Boom"', '  n1: 200']);
  });

  it('is the ids, times and addresses in errors', () => {
    const timedOut = (id: string, seconds: number) => error(500, `Call ${id} to 10.0.0.${seconds}:80 failed after ${seconds} s`);
    const lines = linesOf([sent('n1', {}, timedOut('9f8e7d6c5b', 3), 'fail'), sent('n2', {}, timedOut('0a1b2c3d4e', 4), 'fail')]);
    expect(lines).toEqual(['GET /health as ops', '  n1, n2: 500 "Call … to … failed after … s"']);
  });

  it('is a choice of the rotation that passing responses have too', () => {
    const answers = [sent('n1', specChat(), completion('a'), 'pass'), sent('n2', specChat(), completion('b'), 'pass')];
    expect(linesOf([...answers, sent('n3', specChat(), completion('b'), 'fail')])).toEqual([]);
  });

  it('is an error that the run intended, also in a test that failed for another reason', () => {
    const invalid = { ...CHAT, body: {} };
    expect(linesOf([sent('n1', invalid, error(422, 'Field required')), sent('n2', invalid, error(422, 'Field required'), 'fail')])).toEqual(
      [],
    );
  });

  it('is the text of an intended error beside an unexpected one', () => {
    const invalid = { ...CHAT, body: {} };
    const lines = linesOf([
      sent('n1', invalid, error(422, 'Field required'), 'pass'),
      sent('n2', invalid, error(403, 'Invalid token'), 'fail'),
    ]);
    expect(lines.slice(1)).toEqual(['  n2: 403 "Invalid token"', '  n1: 422 as expected']);
  });

  it('is an error that a spec expects, and an early poll of a spec', () => {
    const lines = linesOf([
      sent('n1', {}, ok(), 'fail'),
      sent('n1', specChat(), error(500, 'Too long'), 'pass'),
      sent('n1', { path: '/row', step: {} }, error(503, 'Not yet')),
      sent('n2', { path: '/row', step: {} }, ok()),
    ]);
    expect(lines).toEqual([]);
  });
});

it.each<[Record<string, string>, string | undefined]>([
  [{ 'content-type': 'application/json', Accept: '*/*' }, undefined],
  [{ 'Content-Type': 'application/json; charset=UTF-8', 'x-tenant': 'a' }, 'with x-tenant'],
  [{ 'content-type': 'text/plain' }, 'with content-type'],
])('names only the unusual headers among %j', (headers, text) => {
  const [request = expect.unreachable()] = linesOf([sent('n1', { ...specChat(), headers }, answered(500, {}), 'fail')]);
  expect(/with [\w-]+/.exec(request)?.[0]).toBe(text);
});

it.each(['/sso/login;jsessionid=ID?next=1', '/sso;sid=ID/login'])('shows a redirect to %s without the session', (location) => {
  const redirected = (node: string) => sent(node, {}, answered(302, '', { headers: { location: location.replace('ID', node) } }), 'fail');
  expect(linesOf(['n1', 'n2'].map(redirected)).slice(1)).toEqual([expect.stringMatching(/ \/sso\/login$/)]);
});
