import type { Spec, SpecStep } from '../../src/model/spec.js';

/** A step that reads `/version`, with these changes. */
export const aStep = (changes: Partial<SpecStep> = {}): SpecStep => ({
  action: { kind: 'request', method: 'GET', path: '/version' },
  effect: 'read',
  on: 'same',
  expect: [],
  captures: [],
  at: { line: 3, column: 3, text: '  request: GET /version' },
  ...changes,
});

/** A loaded spec of one step, with these changes. */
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
