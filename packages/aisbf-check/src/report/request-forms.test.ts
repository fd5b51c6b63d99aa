import { expect, it } from 'vitest';
import { diagnosed, diagnosedRerun } from '../../testing/stored/diagnosed.js';
import { instead } from '../../testing/stored/edits.js';
import { healthy } from '../../testing/stored/records.js';
import type { Route } from '../cluster-file/cluster.js';
import type { RunView } from '../judge/run-view.js';
import { untestedForms } from './request-forms.js';

const gapsOf = (view: RunView): readonly string[] => untestedForms(view).map(({ area, declare }) => `${area}: ${declare}`);

const expecting = (more: Partial<Route['expect']>): RunView =>
  diagnosedRerun({
    cluster: { routes: healthy().started.cluster.routes.map((route) => ({ ...route, expect: { ...route.expect, ...more } })) },
  }).view;

it('lists chat contents as untested until a route has a custom prompt', () => {
  expect(gapsOf(diagnosed(healthy()).view)).toEqual(['chat contents: routes[].expect.prompt']);
  expect(gapsOf(expecting({ prompt: 'Explain this code' }))).toEqual([]);
});

it('lists streams as untested if no route streams', () => {
  expect(gapsOf(expecting({ streaming: false }))).toContain('streams: routes[].expect.streaming');
});

it('names the entry if a kind of request is untested through only one', () => {
  const { view } = diagnosed(healthy());
  const observations = view.record.observations.filter(
    ({ question }) => !(question.factors.entry === 'balancer' && question.key.endsWith('gzip')),
  );
  expect(gapsOf({ ...view, record: { ...view.record, observations } })).toContain('gzip through the balancer: this run sent none');
});

it('does not list kinds of chat if no chat is allowed', () => {
  const edits = [instead(({ effect }) => effect !== 'read', { kind: 'withheld', because: 'effect-not-allowed', detail: '' })];
  expect(gapsOf(diagnosedRerun({ cluster: { allow: [] }, edits }).view)).toEqual([]);
});
