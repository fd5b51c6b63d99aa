import type { Spec, SpecStep } from '../../src/model/spec.js';

/** Builds a spec step that requests `/version`, with these fields replaced. */
export const aStep = (changes: Partial<SpecStep> = {}): SpecStep => ({
  action: { kind: 'request', method: 'GET', path: '/version' },
  effect: 'read',
  on: 'same',
  expect: [],
  captures: [],
  at: { line: 3, column: 3, text: '  request: GET /version' },
  ...changes,
});

/** Builds a loaded spec (a user's own test) with one step, with these fields replaced. */
export const aSpec = (changes: Partial<Spec> = {}): Spec => ({
  name: 'the version is shown',
  file: 'specs/app.yaml',
  at: { line: 1, column: 3, text: '- name: the version is shown' },
  identities: ['ops'],
  on: 'all',
  steps: [aStep()],
  cleanup: [],
  tags: [],
  severity: 'error',
  ...changes,
});
