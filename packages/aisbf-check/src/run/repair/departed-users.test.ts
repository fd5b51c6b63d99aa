// biome-ignore-all lint/suspicious/noTemplateCurlyInString: this is the variable syntax of cluster files
import { expect, test } from 'vitest';
import type { Suspect } from '../../model/finding.js';
import { suspectsName } from '../../model/fingerprint.js';
import { findingStateIn } from './finding-state.js';
import type { RunFacts } from './run-facts.js';

const factsOf = (identities: readonly string[], nodes: readonly string[] = ['a', 'b']): RunFacts => ({
  file: 'aisbf-check.yaml',
  addresses: ['balancer'],
  nodes: nodes.map((id) => ({ id, address: id })),
  identities: identities.map((id) => ({ id, account: id === 'ops' ? '${OPS}' : id })),
  shared: [],
  routes: { declared: [], listed: {}, unread: [], called: [] },
  untestedNodes: [],
  openTests: [],
});

const CLUSTER: Suspect = { factor: 'everything', level: '*' };
const FINDINGS = {
  'no-node-uses-the-database': CLUSTER,
  'node-stale-user-config': CLUSTER,
  'node-on-another-database': { factor: 'node', level: 'b' },
  'failures-correlate-with-store': { factor: 'store', level: 'mysql' },
  'failures-correlate-with-identity': { factor: 'identity', level: 'bob' },
  'everything-fails': CLUSTER,
  unattributed: CLUSTER,
} satisfies Record<string, Suspect>;

const accepted = (identity: string): string => `identities/-/${identity}/-/-/accepted`;

/** The finding showed as bob, in a built-in test and in the spec `bot`. */
function stateOf(id: keyof typeof FINDINGS, later: RunFacts, passedNames: readonly string[]) {
  const suspects = [FINDINGS[id]];
  const groups = FINDINGS[id].factor === 'node' ? [id, suspectsName(suspects)] : [id];
  const finding = {
    fingerprint: `${id}: ${suspectsName(suspects)}`,
    tests: groups.flatMap((group) => [accepted('bob'), 'bot'].map((spec) => ({ spec, nodes: ['b'], group }))),
    facts: { suspects, nodes: ['b'], identities: ['bob'], specs: ['bot'] },
    runFacts: factsOf(['ops', 'bob']),
  };
  const passed = passedNames.map((spec) => ({ spec, nodes: later.nodes.map((node) => node.id) }));
  return findingStateIn({ findings: [], passed, facts: later, isComplete: true }, finding).state;
}

const OF_NODES_OR_STORE = [
  'no-node-uses-the-database',
  'node-stale-user-config',
  'node-on-another-database',
  'failures-correlate-with-store',
] as const;

test.for([
  ['only a global token is left', ['ops'], [accepted('ops')], 'untested'],
  ['another user passes the same check', ['ops', 'eve'], [accepted('eve')], 'fixed'],
  ['another user passes another check', ['ops', 'eve'], ['identities/-/eve/-/-/row'], 'untested'],
  ['another user passes the spec', ['ops', 'eve'], ['bot'], 'fixed'],
  ['another user passes, but the first is still declared', ['ops', 'bob', 'eve'], [accepted('eve')], 'untested'],
] as const)('a finding about the nodes or a store showed on one user, and %s', ([, identities, passed, state]) => {
  expect(OF_NODES_OR_STORE.map((id) => stateOf(id, factsOf(identities), passed))).toEqual(OF_NODES_OR_STORE.map(() => state));
});

test.for([
  ['no-node-uses-the-database', 'untested'],
  ['node-on-another-database', 'untested'],
  ['failures-correlate-with-identity', 'removed'],
  ['everything-fails', 'removed'],
  ['unattributed', 'removed'],
] as const)('if the user leaves and a global token passes their spec, %s is %s', ([id, state]) => {
  expect(stateOf(id, factsOf(['ops']), ['bot', accepted('ops')])).toBe(state);
});

test.for([
  [['ops'], 'untested'],
  [['ops', 'eve'], 'fixed'],
] as const)('if the user leaves with all nodes, and %j remain, a finding about the database is %s', ([identities, state]) => {
  expect(stateOf('no-node-uses-the-database', factsOf(identities, ['c']), ['bot', ...identities.map(accepted)])).toBe(state);
});

const STEADY = 'node-health/-/-/-/-/steady';
const NODE_B: Suspect = { factor: 'node', level: 'b' };

test.for<readonly [string, string, Suspect, readonly string[] | undefined, RunFacts, string]>([
  ['no user is left', 'node-workers-differ', CLUSTER, ['bob'], factsOf(['ops']), 'untested'],
  ['no user is left, and it blames a node', 'node-workers-differ', NODE_B, ['bob'], factsOf(['ops']), 'untested'],
  [
    'only a dashboard account is left',
    'node-workers-differ',
    CLUSTER,
    ['bob'],
    { ...factsOf(['ops', 'web']), dashboards: ['web'] },
    'untested',
  ],
  ['the user left with all nodes', 'node-workers-differ', CLUSTER, ['bob'], factsOf(['ops'], ['c']), 'untested'],
  ['the user stays', 'node-workers-differ', CLUSTER, ['bob'], factsOf(['ops', 'bob']), 'fixed'],
  ['another user took over', 'node-workers-differ', CLUSTER, ['bob'], factsOf(['ops', 'eve']), 'fixed'],
  ['the user left with the blamed node', 'node-workers-differ', NODE_B, ['bob'], factsOf(['ops'], ['a', 'c']), 'removed'],
  [
    'it blames the departed user',
    'failures-correlate-with-identity',
    { factor: 'identity', level: 'bob' },
    ['bob'],
    factsOf(['ops']),
    'removed',
  ],
  ['it also showed without a token', 'node-unreachable', NODE_B, undefined, factsOf(['ops']), 'fixed'],
  ['it is about a provider', 'provider-down', { factor: 'provider', level: 'alpha' }, ['bob'], factsOf(['ops']), 'fixed'],
])('a check without identities showed a finding and passes again, and %s', ([, id, suspect, soleUsers, later, state]) => {
  const finding = {
    fingerprint: `${id}: ${suspectsName([suspect])}`,
    tests: [{ spec: STEADY, nodes: ['b'], group: id }],
    facts: { suspects: [suspect], nodes: ['b'], identities: [], specs: [], ...(soleUsers && { soleUsers }) },
    runFacts: factsOf(['ops', 'bob']),
  };
  const passed = [{ spec: STEADY, nodes: later.nodes.map((node) => node.id) }];
  expect(findingStateIn({ findings: [], passed, facts: later, isComplete: true }, finding).state).toBe(state);
});
