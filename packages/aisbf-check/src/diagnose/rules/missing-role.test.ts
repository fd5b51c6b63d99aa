import { describe, expect, it } from 'vitest';
import { adminsOnly, answered } from '../../../testing/checks/outcomes.js';
import { diagnosed, named } from '../../../testing/stored/diagnosed.js';
import { http, instead } from '../../../testing/stored/edits.js';
import { stored } from '../../../testing/stored/records.js';
import { both, withModel } from '../../../testing/stored/scenarios/parts.js';
import { diagnosedWith } from '../../../testing/stored/scenarios/scenario.js';
import type { Outcome } from '../../model/observation.js';

const NOT_FOUND = answered(404, { detail: 'Not found' });
const NO_ROTATION = answered(400, { detail: "Rotation 'chat-quick' not found. Available: []" });

interface Call {
  readonly user: 'admin' | 'alice';
  readonly model?: string;
  readonly gets: Outcome;
  readonly withMysql: boolean;
  /** The route's other callers, whose chats complete. */
  readonly others?: readonly string[];
  readonly declaresRole?: boolean;
}

/** MySQL gives admin the role admin, and alice the role user. */
const findingsOf = ({ user, model = 'rotation/chat-quick', gets, withMysql, others = [], declaresRole = false }: Call) =>
  diagnosedWith({
    checks: ['node-health', 'identities', 'same-inventory', 'route-matrix'],
    undeclared: withMysql ? [] : ['mysql'],
    cluster: ({ identities }) => ({
      identities: declaresRole ? identities : identities.map(({ role: _, ...identity }) => identity),
      routes: [{ id: 'x', model, identities: [user, ...others], listsIdentities: true, expect: { status: 200 } }],
    }),
    edits: [
      instead(withModel(new RegExp(`"${model}"`)), answered(200, { id: '1', choices: [{ message: { content: 'ok' } }] })),
      instead(both(withModel(new RegExp(`"${model}"`)), http({ identity: user })), gets),
    ],
  }).findings;

describe('a missing role', () => {
  it.each([true, false])('is claimed if AISBF refuses an ordinary user (MySQL is read: %s)', (withMysql) => {
    expect(named(findingsOf({ user: 'alice', gets: adminsOnly, withMysql }))).toEqual(['route-needs-admin: identity alice']);
  });

  it.each([
    ['a 404', NOT_FOUND],
    ['an unknown rotation', NO_ROTATION],
  ])('is not claimed for %s', (_, gets) => {
    const findings = findingsOf({ user: 'alice', gets, withMysql: false });
    expect(findings).toMatchObject([{ id: 'route-missing', title: expect.not.stringContaining('role') }]);
  });

  it.each([
    [false, []],
    [true, []],
    [false, ['ops']],
    [true, ['ops']],
  ])('is not claimed against MySQL (the role is declared: %s, other callers: %j)', (declaresRole, others) => {
    expect(findingsOf({ user: 'admin', gets: adminsOnly, withMysql: true, declaresRole, others })).toMatchObject([
      {
        severity: 'error',
        title: expect.not.stringMatching(/role/),
        firstCheck: expect.stringMatching(/^MySQL gives admin the role admin/),
      },
    ]);
  });
});

describe("a model with a second slash on a user's path", () => {
  const market = { title: expect.stringContaining('market reference'), firstCheck: expect.stringMatching(/rotation.*global token/) };

  it('is called a market reference if a spec sends it', () => {
    expect(diagnosed(stored('a05-model-has-second-slash')).findings).toMatchObject([market]);
  });

  it.each([
    ['admin', []],
    ['admin', ['ops']],
    ['alice', []],
  ] as const)('is called a market reference if a route sends it as %s (other callers: %j)', (user, others) => {
    expect(findingsOf({ user, model: 'beta/meta-llama/llama-3-8b', gets: NOT_FOUND, withMysql: true, others })).toMatchObject([market]);
  });

  it("is to be left out for a user's own provider", () => {
    expect(findingsOf({ user: 'alice', model: 'user-provider/alice-home/m', gets: NOT_FOUND, withMysql: true })).toMatchObject([
      { title: market.title, firstCheck: expect.stringContaining('call user-provider/alice-home,') },
    ]);
  });

  it.each(['beta/chat-model', 'admin/meta-llama/llama-3-8b'])('is not suspected for %s', (model) => {
    expect(JSON.stringify(findingsOf({ user: 'admin', model, gets: NOT_FOUND, withMysql: true }))).not.toContain('market');
  });
});

describe('a token that nodes refuse for its scope', () => {
  const findingsWith = (undeclared: readonly 'mysql'[]) =>
    diagnosedWith({
      checks: ['identities'],
      undeclared,
      edits: [instead(http({ identity: 'alice' }), answered(403, { error: 'This token does not have API access.' }))],
    }).findings;

  it('lacks that scope unless MySQL says otherwise', () => {
    expect(findingsWith(['mysql'])).toMatchObject([{ id: 'token-lacks-scope', title: 'The token of "alice" lacks the API scope' }]);
    expect(findingsWith([])).toMatchObject([{ id: 'token-lacks-scope', title: expect.stringContaining('which MySQL grants') }]);
  });
});
