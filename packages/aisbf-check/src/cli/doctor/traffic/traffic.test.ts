import { describe, expect, test } from 'vitest';
import { parse } from 'yaml';
import { aSpec, aStep } from '../../../../testing/report/specs.js';
import { healthy } from '../../../../testing/stored/records.js';
import type { Cluster } from '../../../cluster-file/cluster.js';
import type { Action, Spec } from '../../../model/spec.js';
import { calledRoutes } from './called-routes.js';
import type { Caller, Usage } from './read-traffic.js';
import { specLines } from './spec-lines.js';
import { uncoveredRoutes } from './uncovered-routes.js';

const owning = (username: string, rotations: readonly string[] = []): Caller => ({
  username,
  providers: [`${username}-home`],
  rotations,
  autoselects: [],
});
const [ADMIN, ALICE, BOB, PROBE, CAROL] = [1, 2, 3, 4, 5];
const callers = new Map([
  [ADMIN, owning('admin')],
  [ALICE, owning('alice', ['drafts'])],
  [BOB, owning('bob', ['drafts'])],
  [PROBE, owning('probe')],
  [CAROL, owning('carol')],
]);

const row = (fields: Partial<Usage>): Usage => ({
  user_id: null,
  provider_id: 'alpha',
  model_name: 'chat-model',
  rotation_id: null,
  autoselect_id: null,
  calls: 1,
  ...fields,
});

function linesFor(usage: readonly Usage[], specs: readonly Spec[] = []): readonly string[] {
  const cluster: Cluster = { ...healthy().started.cluster, routes: [], specs };
  return specLines(uncoveredRoutes(calledRoutes({ usage, callers }, 'probe'), cluster), cluster);
}

const line = (name: string, as: string, model: string, calls: string): string =>
  `- { name: "${name}", as: "${as}", chat: { model: "${model}", prompt: smoke } } # ${calls}`;

test('rows as 0.99.87 writes them become the routes that clients called, the busiest first', () => {
  expect(
    linesFor([
      row({ user_id: ADMIN, provider_id: 'beta' }),
      row({ rotation_id: 'support', calls: 3 }),
      row({ provider_id: 'rotation', model_name: 'support', rotation_id: 'support', calls: 2 }),
      row({ rotation_id: 'chat-quick', calls: 4 }),
      row({ provider_id: 'autoselect', model_name: 'chat-quick', autoselect_id: 'chat-default', calls: 4 }),
      row({ user_id: ALICE, provider_id: 'alice-home', model_name: 'alice-home', calls: 3 }),
      row({ user_id: CAROL, provider_id: 'carol-home', model_name: 'carol-home', calls: 2 }),
      row({ user_id: PROBE, provider_id: 'probe-home', model_name: 'probe-home' }),
      row({ provider_id: 'test-alpha', model_name: 'test' }),
    ]),
  ).toEqual([
    line('rotation/support answers', 'ops', 'rotation/support', '5 calls'),
    line('autoselect/chat-default answers', 'ops', 'autoselect/chat-default', '4 calls'),
    line('user-provider/alice-home answers alice', 'alice', 'user-provider/alice-home', '3 calls'),
    '# "user-provider/carol-home", 2 calls: declare an identity for the user "carol" first',
    line('beta/chat-model answers', 'admin', 'beta/chat-model', '1 call'),
  ]);
});

describe('coverage', () => {
  const chat = (model: string): Action => ({ kind: 'chat', model, fields: {} });
  const post = (path: string, model: string): Action => ({
    kind: 'request',
    method: 'POST',
    path,
    body: { kind: 'json', value: { model } },
  });
  const sending = (action: Action, more: Partial<Spec> = {}): Spec => aSpec({ steps: [aStep({ action })], ...more });
  const support = [row({ rotation_id: 'support' })];

  test.each([
    chat('rotation/support'),
    chat('rotation/support'),
    post('/api/v1/chat/completions', 'rotations/support'),
    post('/api/rotations/chat/completions', 'support'),
  ])('%j covers the rotation', (action) => {
    expect(linesFor(support, [sending(action)])).toEqual([]);
  });

  test('a skipped spec covers nothing, and keeps its name', () => {
    const skipped = sending(chat('rotation/support'), { name: 'rotation/support answers', skip: 'later' });
    expect(linesFor(support, [skipped])).toEqual([line('rotation/support answers (2)', 'ops', 'rotation/support', '1 call')]);
  });

  test("a spec of one user does not cover another user's rotation of the same id", () => {
    const usage = [ALICE, BOB].map((user_id) => row({ user_id, rotation_id: 'drafts' }));
    expect(linesFor(usage, [sending(chat('rotation/drafts'), { identities: ['alice'] })])).toEqual([
      line('user-rotation/drafts answers bob', 'bob', 'user-rotation/drafts', '1 call'),
    ]);
  });
});

test('escapes names from the database', () => {
  const hostile = ['a"},x:{#\'\\', 'two\n- name: lines', '{{unique}}', 'esc\u001b[2J\u202e'];
  const lines = linesFor(hostile.map((model_name) => row({ model_name })));
  expect(lines.join('')).not.toMatch(/[\p{Cc}\p{Cf}]/u);
  expect(lines.filter((text) => text.startsWith('# '))).toHaveLength(3);
  expect(parse(lines.join('\n'))).toMatchObject([{ chat: { model: `alpha/${hostile[0]}` } }]);
});
