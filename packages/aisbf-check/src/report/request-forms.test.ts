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

it('names contents until a route has a prompt of its own', () => {
  expect(gapsOf(diagnosed(healthy()).view)).toEqual(['chat contents: routes[].expect.prompt']);
  expect(gapsOf(expecting({ prompt: 'Explain this code' }))).toEqual([]);
});

it('names streams where no route streams', () => {
  expect(gapsOf(expecting({ streaming: false }))).toContain('streams: routes[].expect.streaming');
});

it('names the entry where only one lacks a form', () => {
  const { view } = diagnosed(healthy());
  const observations = view.record.observations.filter(
    ({ question }) => !(question.factors.entry === 'balancer' && question.key.endsWith('gzip')),
  );
  expect(gapsOf({ ...view, record: { ...view.record, observations } })).toContain('gzip through the balancer: this run sent none');
});

it('does not list forms of chats where no chat is allowed', () => {
  const edits = [instead(({ effect }) => effect !== 'read', { kind: 'withheld', because: 'effect-not-allowed', detail: '' })];
  expect(gapsOf(diagnosedRerun({ cluster: { allow: [] }, edits }).view)).toEqual([]);
});
