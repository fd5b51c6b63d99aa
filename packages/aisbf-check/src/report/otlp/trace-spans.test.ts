import { SpanKind, SpanStatusCode } from '@opentelemetry/api';
import type { ReadableSpan } from '@opentelemetry/sdk-trace';
import { expect, test } from 'vitest';
import { aCheck, aFinding, httpRequest, judged, observed, viewOf } from '../../../testing/report/a-view.js';
import type { JudgedCase } from '../../judge/run-view.js';
import type { HttpResponse, Observation } from '../../model/observation.js';
import { buildDocument } from '../build-document.js';
import { traceSpans } from './trace-spans.js';

const TRACE = '4bf92f3577b34da6a3ce929d0e0e4736';
const traced = (nth: number) => ({ traceparent: `00-${TRACE}-${String(nth).padStart(16, '0')}-01` });
const answered = (status: number): Pick<Observation, 'outcome'> => {
  const answer: HttpResponse = { kind: 'http', status, headers: {}, body: '', truncated: false, headersMs: 1 };
  return { outcome: { kind: 'answered', answer } };
};

function spansOf(observations: readonly Observation[], cases: readonly JudgedCase[] = []): readonly ReadableSpan[] {
  const view = viewOf(cases, observations);
  const finding = aFinding();
  const document = buildDocument(view, { findings: [finding], explained: new Set() }, { checks: [aCheck('node-health')], record: null });
  return [...traceSpans({ view, document, causes: new Map(cases.map(({ id }) => [id, [finding]])) })];
}

test('a probe has no span if it was withheld, or if its target was known to be unreachable', () => {
  const sent = { ...observed(httpRequest('n1')), ...traced(1) };
  const known = observed(httpRequest('n2'));
  const withheld: Observation = { ...known, outcome: { kind: 'withheld', because: 'budget', detail: 'spent' } };
  expect(spansOf([sent, known, withheld]).map((span) => span.spanContext().traceId)).toEqual([TRACE, TRACE]);
});

test('requests get spans even if the record has no traceparent', () => {
  const [first, second] = [spansOf([observed(httpRequest('n1'))]), spansOf([observed(httpRequest('n1'))])];
  expect(first.map(({ name }) => name)).toEqual(['run shop', 'GET /health']);
  expect(first.map((span) => span.spanContext())).toEqual(second.map((span) => span.spanContext()));
});

test('a record merged from two runs gives two traces, each with a root span above its probes', () => {
  const other = TRACE.replaceAll('4', '5');
  const [here, there] = [1, 2].map((nth) => ({ ...observed(httpRequest(`n${nth}`)), ...traced(nth) }));
  if (here === undefined || there === undefined) throw new Error('there are two');
  const spans = spansOf([here, { ...there, traceparent: there.traceparent.replace(TRACE, other) }]);
  expect(spans.map((span) => [span.spanContext().traceId, span.name])).toEqual([
    [TRACE, 'run shop'],
    [other, 'run shop'],
    [TRACE, 'GET /health'],
    [other, 'GET /health'],
  ]);
  expect(spans.slice(2).map(({ parentSpanContext }) => parentSpanContext)).toEqual(spans.slice(0, 2).map((span) => span.spanContext()));
});

test('only the last response of a repeated probe decides test cases', () => {
  const request = httpRequest('n1');
  const failed = judged({ check: 'node-health', node: 'n1' }, 'fail', 'it is ill', [request.key]);
  const twice = [1, 2].map((nth) => ({ ...observed(request), ...answered(200), ...traced(nth), attempt: nth }));
  const [run, first, second] = spansOf(twice, [failed]);
  expect(first).toMatchObject({ status: { code: SpanStatusCode.UNSET } });
  expect(second).toMatchObject({
    status: { code: SpanStatusCode.ERROR, message: 'it is ill' },
    attributes: { 'http.request.resend_count': 1, 'aisbf_check.test_cases': [failed.id], 'error.type': 'no-answer' },
  });
  expect(run?.links.map(({ context, attributes }) => [context.spanId, attributes?.['aisbf_check.findings']])).toEqual([
    [second?.spanContext().spanId, ['node-down']],
  ]);
});

test('a request is nested under its canary probe, unless it was sent earlier', () => {
  const stimulus = httpRequest('n1');
  const bracket: Observation = {
    ...observed({
      kind: 'bracket',
      key: 'a row',
      effect: 'mutates',
      factors: {},
      setup: [],
      before: [],
      stimuli: [stimulus],
      after: [],
      teardown: [],
    }),
    atMs: 100,
    durationMs: 50,
  };
  const before = { ...observed(stimulus), ...traced(1), atMs: 20 };
  const within = { ...observed(stimulus), ...traced(2), atMs: 110 };
  const [run, outer, first, second] = spansOf([bracket, before, within]);
  expect(outer?.kind).toBe(SpanKind.INTERNAL);
  expect(first?.parentSpanContext).toEqual(run?.spanContext());
  expect(second?.parentSpanContext).toEqual(outer?.spanContext());
});

test('an evaluated 5xx response is an error, but a rejection alone is not', () => {
  const looked = judged({ check: 'node-models', node: 'n2' }, 'pass', 'all is well', ['another probe', 'http/n2']);
  const responses = [500, 403].map((status, nth) => ({ ...observed(httpRequest('n2')), ...answered(status), ...traced(nth) }));
  expect(spansOf(responses, [looked]).map(({ status }) => status)).toMatchObject([
    {},
    { code: SpanStatusCode.ERROR, message: 'HTTP 500' },
    { code: SpanStatusCode.UNSET },
  ]);
  expect(spansOf(responses)[1]?.status).toEqual({ code: SpanStatusCode.UNSET });
});

test('a URL omits the query, the user name and generated names', () => {
  const paths = ['/api/u/alice/models?key=secret', '/dashboard/api/rotation/aisbf-check-8bef6e5de192'];
  const [, own, madeUp] = spansOf(paths.map((path, nth) => ({ ...observed(httpRequest('n2', { path })), ...traced(nth) })));
  expect(own).toMatchObject({
    name: 'GET /api/u/{username}/models',
    attributes: { 'url.full': 'https://10.0.0.2:1701/api/u/{username}/models', 'server.port': 1701, 'error.type': 'refused' },
  });
  expect(madeUp?.name).toBe('GET /dashboard/api/rotation/{name}');
});

test('links beyond the limit of a span are counted as dropped', () => {
  const request = httpRequest('n1');
  const cases = Array.from({ length: 200 }, (_, nth) => judged({ check: 'node-health', part: `${nth}` }, 'fail', 'ill', [request.key]));
  const [run, probe] = spansOf([{ ...observed(request), ...traced(1) }], cases);
  expect(run).toMatchObject({ droppedLinksCount: 72, links: { length: 128 } });
  expect(probe?.attributes).toMatchObject({ 'aisbf_check.test_cases': { length: 20 }, 'aisbf_check.test_cases.count': 200 });
});
