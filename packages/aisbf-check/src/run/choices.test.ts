import { describe, expect, it } from 'vitest';
import { checksNamed } from '../../testing/stored/checks-named.js';
import {
  AUTHENTICATION_OFF_ON_THIRD,
  authenticationOffOn,
  declareAuthenticationOff,
  declareCacheInMysql,
  declareStickySessions,
  declareWorkers,
  separateSessionSecrets,
  servedBy,
  sessionKeptEvery,
  twoWorkersEach,
} from '../../testing/stored/choices.js';
import type { Edit } from '../../testing/stored/edits.js';
import { healthy, stored } from '../../testing/stored/records.js';
import { rerun } from '../../testing/stored/rerun.js';
import type { Cluster } from '../cluster-file/cluster.js';
import type { RunRecord } from '../record/events.js';
import { suggestedAdditionsOf } from '../report/additions.js';
import { assessOnItsDay } from './assess.js';

interface Choice {
  readonly name: string;
  readonly record: () => RunRecord;
  readonly checks: readonly string[];
  readonly edits: () => readonly Edit[];
  readonly declare: (cluster: Cluster) => Partial<Cluster>;
  /** What a run reports if the setting is not declared. */
  readonly undeclared: { readonly finding: string; readonly key: string; readonly exitCode: number };
  readonly notTested: string;
  /** The ids of test cases that prove nothing in such a cluster. */
  readonly neverPassed?: RegExp;
}

const WORKERS: Choice = {
  name: 'two workers',
  record: healthy,
  checks: ['separate-processes', 'same-version', 'same-inventory'],
  edits: twoWorkersEach,
  declare: (cluster) => declareWorkers(cluster, 2),
  undeclared: { finding: 'node-has-several-processes', key: 'workers:', exitCode: 0 },
  notTested: 'individual workers',
};

const CHOICES: readonly Choice[] = [
  WORKERS,
  {
    name: 'authentication off',
    record: () => stored(AUTHENTICATION_OFF_ON_THIRD),
    checks: ['identities', 'auth-matrix'],
    edits: () => [authenticationOffOn('aisbf-1', 'aisbf-2')],
    declare: declareAuthenticationOff,
    undeclared: { finding: 'authentication-disabled', key: 'authentication: false', exitCode: 1 },
    notTested: 'tokens and use of the database',
    neverPassed: /^(identities|auth-matrix)/,
  },
  {
    name: 'sticky sessions',
    record: healthy,
    checks: ['dashboard-session'],
    edits: () => [separateSessionSecrets, ...sessionKeptEvery(1)],
    declare: declareStickySessions,
    undeclared: { finding: 'sessions-not-shared', key: 'entry.stickySessions: true', exitCode: 1 },
    notTested: 'dashboard sessions across nodes',
    neverPassed: /honoured$/,
  },
  {
    name: 'a response cache in MySQL',
    record: () => stored('healthy-cache-off-undeclared'),
    checks: ['shared-cache'],
    edits: () => [],
    declare: declareCacheInMysql,
    undeclared: { finding: 'no-node-uses-the-cache', key: 'mysql.responseCache: true', exitCode: 0 },
    notTested: 'response cache',
    neverPassed: /^shared-cache/,
  },
];

function assessed(choice: Choice, declare: Choice['declare'] = () => ({})) {
  const [record, checks] = [choice.record(), checksNamed('node-health', ...choice.checks)];
  const run = rerun({ record, checks, cluster: declare(record.started.cluster), edits: choice.edits() });
  return assessOnItsDay(run.record, checks);
}

describe.each(CHOICES)('$name', (choice) => {
  it('is a finding that names the key, if it is not declared', () => {
    const { finding, key, exitCode } = choice.undeclared;
    expect(assessed(choice).document).toMatchObject({ exitCode, findings: [{ id: finding, firstCheck: expect.stringContaining(key) }] });
  });

  it('exits 0 and says what was not tested, if it is declared', () => {
    const { document, view } = assessed(choice, choice.declare);
    expect(document).toMatchObject({ exitCode: 0, findings: [] });
    expect(document.coverage.notCovered.map(({ area }) => area)).toContain(choice.notTested);
    expect(view.cases.filter(({ id, result }) => result.status === 'pass' && choice.neverPassed?.test(id))).toEqual([]);
  });
});

it('a cluster without authentication is not told to add a user', () => {
  const checks = checksNamed('same-user-config');
  const labelsFor = (cluster: Partial<Cluster>) =>
    suggestedAdditionsOf(assessOnItsDay(rerun({ checks, cluster }).record, checks).view).map(({ label }) => label);
  expect(labelsFor({ identities: [] })).toEqual(['a test user']);
  expect(labelsFor({ identities: [], authentication: false })).toEqual([]);
});

it('exits 1 if a node has more workers than declared', () => {
  expect(assessed(WORKERS, (cluster) => declareWorkers(cluster, 1)).document).toMatchObject({
    exitCode: 1,
    findings: [{ id: 'node-has-several-processes', severity: 'error' }],
  });
});

it('the warning names a node whose second worker takes one connection in 20, if another node has workers', () => {
  const rarely = [...Array.from({ length: 19 }, () => 4), 5];
  const { document } = assessed({ ...WORKERS, edits: () => [...twoWorkersEach(), servedBy('aisbf-3', rarely)] });
  expect(document.findings.map(({ title }) => title)).toEqual(['Several processes respond at the address of every node']);
});
