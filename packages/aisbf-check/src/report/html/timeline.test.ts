import { expect, test } from 'vitest';
import { answered } from '../../../testing/checks/outcomes.js';
import { httpRequest, judged, observed, viewOf } from '../../../testing/report/a-view.js';
import type { RunView } from '../../judge/run-view.js';
import type { Observation } from '../../model/observation.js';
import type { ProbeRequest } from '../../model/probe-request.js';
import { timelineOf } from '../timeline-data.js';
import { timelinePicture } from './timeline.js';

const ok = (request: ProbeRequest): Observation => ({ ...observed(request), outcome: answered(200, {}) });
const [N1, N2] = [httpRequest('n1'), httpRequest('n2')];
const failedOnN2 = (...evidence: readonly string[]) => judged({ check: 'specs', node: 'n2', part: '<b>hours</b>' }, 'fail', '', evidence);

const statesIn = (view: RunView) => timelineOf(view).flatMap(({ spans }) => spans.map(({ key, state }) => `${key} ${state}`));

test('marks the request on which a test failed, although it got 200, and not its control', () => {
  const view = viewOf([failedOnN2(N2.key, N1.key)], [ok(N1), ok(N2)]);
  expect(statesIn(view)).toEqual(['http/n1 pass', 'http/n2 fail']);
  const picture = String(timelinePicture(view));
  expect(picture.match(/class="cross"/g)).toHaveLength(1);
  expect(picture).toContain('>n2: tests failed on 1 request<');
  expect(picture).toContain('<title>✗ &lt;b&gt;hours&lt;/b&gt; &gt; on n2');
});

test('a request without a response gets no cross if no test failed on it', () => {
  const view = viewOf([judged({ check: 'node-health', node: 'n2' }, 'pass', '', [N2.key])], [observed(N2)]);
  expect(statesIn(view)).toEqual(['http/n2 unknown']);
  expect(String(timelinePicture(view))).not.toContain('cross');
});

test('marks the repeats that failed too', () => {
  const [second, third] = [httpRequest('n2', { key: 'second' }), httpRequest('n2', { key: 'third' })];
  const repeats = [judged({ check: 'specs' }, 'pass', '', ['second']).result, failedOnN2('third').result];
  const view = viewOf([{ ...failedOnN2(N2.key), repeats }], [N2, second, third].map(ok));
  expect(statesIn(view)).toEqual(['http/n2 fail', 'second pass', 'third fail']);
});

test("of a probe with several requests, marks those to the test's node", () => {
  const base = { key: 'outer', effect: 'read', factors: {} } as const;
  const bracket = ok({ ...base, kind: 'bracket', setup: [], before: [], stimuli: [N1, N2], after: [], teardown: [] });
  expect(statesIn(viewOf([failedOnN2('outer')], [ok(N1), ok(N2), bracket]))).toEqual(['http/n1 pass', 'http/n2 fail']);
});

test('marks the requests of a command that failed although its responses were valid', () => {
  const exit = ok({ kind: 'command', key: 'exit', effect: 'read', factors: {}, target: 'n2', label: 'on n2', reply: { key: N2.key } });
  expect(statesIn(viewOf([failedOnN2('exit')], [ok(N1), ok(N2), exit]))).toEqual(['http/n1 pass', 'http/n2 fail']);
});
