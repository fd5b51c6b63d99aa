import { describe, expect, it } from 'vitest';
import { diagnosed } from '../../../testing/stored/diagnosed.js';
import { type Edit, instead, patched, sql, type Where } from '../../../testing/stored/edits.js';
import { stored } from '../../../testing/stored/records.js';
import { lost } from '../../../testing/stored/scenarios/parts.js';
import { type Changes, diagnosedWith } from '../../../testing/stored/scenarios/scenario.js';
import { returning } from '../../../testing/stored/store-responses.js';
import type { Finding } from '../../model/finding.js';

// In both records, beta was switched on while Redis refused writes. So MySQL has no switch for it, and Redis still has.

const CAUSES = {
  cooldown: /have started a cooldown/,
  switch: /is switched off/,
  'switch in cache': /still (switched )?off in (Redis|the nodes' cache)/,
  memory: /in their memory/,
  limit: /usage limit/,
  'other MySQL': /another MySQL/,
};

const causesOf = ({ likely = [] }: Finding): readonly string[] =>
  likely.flatMap(({ cause }) => Object.entries(CAUSES).flatMap(([name, words]) => (words.test(cause) ? [name] : [])));

const refusalIn = (findings: readonly Finding[]): Finding =>
  findings.find(({ id }) => id === 'provider-unavailable') ?? expect.fail('no provider is unavailable');

describe.each([
  ['switch-stays-in-redis', ['switch in cache', 'memory', 'limit'], ['MySQL has no manual switch for beta']],
  [
    'switch-stays-in-redis@granted',
    ['switch in cache', 'memory'],
    ['MySQL has no manual switch for beta', 'MySQL has no usage limit for beta'],
  ],
])('%s', (name, causes, factsOfMysql) => {
  const finding = () => refusalIn(diagnosed(stored(name)).findings);

  it('names the causes that no read has excluded, and no change of route policy', () => {
    expect(diagnosed(stored(name)).findings).toMatchObject([{ culprits: [{ level: 'beta' }], severity: 'error', fix: 'infrastructure' }]);
    expect(causesOf(finding())).toEqual(causes);
  });

  it('calls absent only what the run has read', () => {
    expect(finding().title).toBe('Every node refuses to call provider beta');
    const absences = finding().evidence.facts.filter((fact) => /\b(no|neither)\b/.test(fact));
    expect(absences).toEqual([...factsOfMysql, 'Redis has no cooldown for beta under the declared prefix']);
  });

  it('advises enabling the provider on every node before a restart', () => {
    expect(finding().firstCheck).toMatch(
      /^If beta should be on, enable it on every node \(aisbf-check explain end-a-cooldown\)\..*restart/i,
    );
  });
});

const switches = sql(/provider_manual_disabled/);
const limits = sql(/provider_disabled_state/);
const cooldownKey: Where = (request) => request.kind === 'redis' && request.key.includes('provider_disabled:');
const denied = (where: Where): Edit => instead(where, lost('store-denied'));
const nodesSay = (detail: string): Edit =>
  patched(
    (request) => request.factors.provider === 'beta',
    ({ status }) => (status === 503 ? { body: JSON.stringify({ detail }) } : {}),
  );
const refusalWith = (changes: Changes): Finding =>
  refusalIn(diagnosedWith({ record: 'switch-stays-in-redis@granted', checks: ['specs'], ...changes }).findings);

it.each<[string, Changes, readonly string[]]>([
  ['no redis is declared', { undeclared: ['redis'] }, ['cooldown', 'switch', 'limit']],
  ['no store is declared', { undeclared: ['redis', 'mysql'] }, ['cooldown', 'switch', 'limit']],
  ['no mysql is declared', { undeclared: ['mysql'] }, ['switch', 'limit', 'memory']],
  ['the switches are unreadable', { edits: [denied(switches)] }, ['switch', 'memory']],
  ['the cooldown is unreadable', { edits: [denied(cooldownKey)] }, ['cooldown', 'switch']],
  ['the cooldown and the limits are unreadable', { edits: [denied(cooldownKey), denied(limits)] }, ['cooldown', 'switch', 'limit']],
  ['one user has switched it off', { edits: [instead(switches, returning([{ user_id: 2, provider_id: 'beta' }]))] }, ['switch', 'memory']],
  ['the nodes name the switch', { edits: [nodesSay("Provider 'beta' is manually disabled")] }, ['switch in cache', 'other MySQL']],
])('if %s, the causes are those that remain', (_, changes, causes) => {
  const finding = refusalWith(changes);
  expect(causesOf(finding)).toEqual(causes);
  expect(finding.firstCheck).toContain('aisbf-check explain end-a-cooldown');
});

it.each([
  ['Redis holds one', instead(cooldownKey, { kind: 'answered', answer: { kind: 'redis', ttl: 200 } }), 'Redis: the cooldown ends in 140 s'],
  [
    'only the nodes name one',
    nodesSay("Provider 'beta' is in failure cooldown for another 200s"),
    'Redis has no cooldown for beta under the declared prefix',
  ],
])('the cause is a cooldown if %s', (_, edit, fact) => {
  expect(refusalWith({ edits: [edit] })).toMatchObject({
    title: 'Provider beta is in cooldown on every node',
    evidence: { facts: expect.arrayContaining([fact]) },
    firstCheck: expect.stringContaining('aisbf-check explain end-a-cooldown'),
  });
});
