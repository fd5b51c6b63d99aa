import { once } from 'es-toolkit';
import { expect, test } from 'vitest';
import { answered, unanswered } from '../../../testing/checks/outcomes.js';
import { runOf } from '../../../testing/stored/incidents.js';
import type { Observation, Outcome } from '../../model/observation.js';
import type { Bearer } from '../../model/probe-request.js';
import { soleUsersOf } from './sole-users.js';

const healthy = once(() => runOf({}).view);

const [USER, GLOBAL, NOBODY] = [{ kind: 'identity', id: 'admin' }, { kind: 'identity', id: 'ops' }, { kind: 'none' }] as const;
const [OK, REJECTED] = [answered(200, {}), answered(403, {})];

test.for<readonly [string, readonly (readonly [Bearer, Outcome])[], readonly string[]]>([
  ["a user's token is rejected", [[USER, REJECTED]], ['admin']],
  ["a user's request hangs", [[USER, { kind: 'unanswered', class: 'headers-timeout', message: '' }]], ['admin']],
  [
    'only a control passes with a global token',
    [
      [GLOBAL, OK],
      [USER, REJECTED],
    ],
    ['admin'],
  ],
  [
    "a user's response decides, although it is no error",
    [
      [USER, OK],
      [NOBODY, OK],
    ],
    ['admin'],
  ],
  [
    'a global token is rejected too',
    [
      [USER, REJECTED],
      [GLOBAL, REJECTED],
    ],
    [],
  ],
  [
    'a request without a token fails too',
    [
      [USER, REJECTED],
      [NOBODY, unanswered('reset')],
    ],
    [],
  ],
  ['the connection is refused before the token is sent', [[USER, unanswered('refused')]], []],
])('in a test case without an identity, %s', ([, requests, users]) => {
  const view = healthy();
  const stored = [...view.responses.all()].find(({ question }) => question.kind === 'http') ?? expect.unreachable();
  const { question } = stored;
  if (question.kind !== 'http') expect.unreachable();
  const observations = new Map(
    requests.map(([bearer, outcome], index): [string, Observation] => [
      String(index),
      { ...stored, question: { ...question, bearer }, outcome },
    ]),
  );
  const anyCase = view.cases[0] ?? expect.unreachable();
  const judged = { ...anyCase, test: { check: 'node-health' }, result: { ...anyCase.result, evidence: [...observations.keys()] } };
  expect(soleUsersOf([judged], { ...view, responses: { ...view.responses, get: (key) => observations.get(key) } })).toEqual(users);
});
