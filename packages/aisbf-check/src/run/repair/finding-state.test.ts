// These are the details of the table in packages/nightly/src/history/fixed.test.ts.
import { expect, test } from 'vitest';
import type { Suspect } from '../../model/finding.js';
import { suspectsName } from '../../model/fingerprint.js';
import { isSameFile } from './components.js';
import { type EarlierFinding, findingStateIn } from './finding-state.js';
import type { RunFacts } from './run-facts.js';

const factsOf = (ids: readonly string[], more: Partial<RunFacts> = {}): RunFacts => ({
  file: 'aisbf-check.yaml',
  addresses: ['balancer'],
  nodes: ids.map((id) => ({ id, address: id })),
  identities: [{ id: 'bob', account: 'robert' }],
  shared: [],
  routes: { declared: [], listed: {}, unread: [], called: [] },
  untestedNodes: [],
  openTests: [],
  ...more,
});

const NODE: Suspect = { factor: 'node', level: 'c' };
const USER: Suspect = { factor: 'identity', level: 'bob' };

/** One built-in test showed the finding, on the node c and as bob. */
const blaming = (suspects: readonly Suspect[]): EarlierFinding => ({
  fingerprint: `any: ${suspectsName(suspects)}`,
  tests: suspects.map((suspect) => ({ spec: 'token', nodes: ['c'], group: suspectsName([suspect]) })),
  facts: { suspects, nodes: ['c'], identities: ['bob'], specs: [] },
  runFacts: factsOf(['a', 'b', 'c']),
});

const withUsers = (...identities: RunFacts['identities']) => factsOf(['a', 'b', 'c'], { identities });

test.for([
  ['a node is gone, and its test passes elsewhere', [NODE], factsOf(['a', 'b']), ['a'], 'removed'],
  ['a node is gone, and its test runs nowhere', [NODE], factsOf(['a', 'b']), [], 'untested'],
  ['a node is gone, and the last one cannot be compared', [NODE], factsOf(['a']), [], 'removed'],
  ['a user is gone with their tests', [USER], withUsers(), [], 'removed'],
  ['a user has another id', [USER], withUsers({ id: 'rob', account: 'robert' }), [], 'untested'],
  ['a user has a corrected name', [USER], withUsers({ id: 'bob', account: 'bob' }), ['c'], 'fixed'],
  ['a route has the name of a user who is gone', [{ ...USER, factor: 'route' }], withUsers(), [], 'untested'],
  ['a user is gone, but not the node that rejected them', [NODE, USER], withUsers(), ['a'], 'untested'],
  ['a user is gone who only showed the fault of a node', [NODE, { factor: 'spec', level: 'bot' }], withUsers(), ['c'], 'fixed'],
  ['the only user with an unexplained failure is gone', [{ factor: 'everything', level: '' }], withUsers(), ['c'], 'removed'],
  ["a new node shows a user's repair", [USER], factsOf(['a', 'd']), ['d'], 'fixed'],
  ['a new node passes, but not all others', [NODE, USER], factsOf(['a', 'd'], { openTests: [{ spec: 'token' }] }), ['d'], 'untested'],
] as const)('%s', ([, suspects, facts, nodes, state]) => {
  const passed = [{ spec: 'token', nodes }];
  expect(findingStateIn({ findings: [], passed, facts, isComplete: true }, blaming(suspects))).toMatchObject({ state });
});

test.for([{ facts: undefined }, { runFacts: undefined }])('without the facts of the earlier run, ids decide (%#)', (missing) => {
  const stateAfter = (node?: string) => {
    const passed = node === undefined ? undefined : [{ spec: 'token', nodes: [node] }];
    return findingStateIn({ findings: [], passed, facts: factsOf(['a']), isComplete: true }, { ...blaming([NODE]), ...missing }).state;
  };
  expect([stateAfter('a'), stateAfter('c'), stateAfter()]).toEqual(['untested', 'fixed', 'fixed']);
});

function stateAfterRemoval(earlier: Partial<RunFacts>, later: RunFacts) {
  const run = { findings: [], passed: [{ spec: 'token', nodes: ['a', 'd'] }], facts: later, isComplete: true };
  return findingStateIn(run, { ...blaming([NODE]), runFacts: factsOf(['a', 'b', 'c'], earlier) }).state;
}

test.for([
  ['is typed in another way', ['d'], { pathDigest: 'eu', file: '/eu/aisbf-check.yaml' }, 'removed'],
  ['was run by an earlier version', ['d'], {}, 'removed'],
  ["is another project's, with all other nodes", ['a', 'b'], { pathDigest: 'us' }, 'untested'],
  ['names another cluster now', ['d'], { pathDigest: 'eu', addresses: ['other'] }, 'untested'],
  ["is another project's, with the same balancer", ['d'], { pathDigest: 'us' }, 'untested'],
  ["is another project's, with one common node", ['a', 'd'], { pathDigest: 'us' }, 'untested'],
] as const)('a node is missing from a file that %s', ([, nodes, file, state]) => {
  expect(stateAfterRemoval({ pathDigest: 'eu' }, factsOf(nodes, file))).toBe(state);
});

test.for([
  ['another checkout', ['a', 'd'], 'removed'],
  ['another project with the same balancer', ['d'], 'untested'],
] as const)('a node is missing from a replay in %s', ([, nodes, state]) => {
  const run = {
    findings: [],
    passed: [{ spec: 'token', nodes: ['d'] }],
    facts: factsOf(nodes, { pathDigest: 'laptop' }),
    isComplete: true,
  };
  const finding = { ...blaming([NODE]), runFacts: factsOf(['a', 'c'], { pathDigest: 'ci' }) };
  expect(findingStateIn({ ...run, isChosen: true }, finding).state).toBe(state);
});

test.for([
  ['web-', 'a', 'a', {}, true],
  ['web-', 'a', 'x', {}, false],
  ['web-', 'ab', 'ax', {}, true],
  ['web-', 'ab', 'abx', {}, false],
  ['web-', 'abc', 'abxy', {}, true],
  ['web-', 'abcd', 'abx', {}, true],
  ['web-', 'ab', 'axy', {}, false],
  ['node-', 'abc', 'abxy', {}, false],
  ['web-', 'abcd', 'abxy', {}, false],
  ['web-', 'ab', 'ab', { file: 'v2/us.yaml' }, false],
  ['web-', 'ab', 'ab', { identities: [] }, false],
  ['node-', 'ab', 'ax', {}, true],
  ['n', 'ab', 'ax', {}, true],
  ['node-', 'ab', 'xy', {}, false],
  ['node-', 'a', 'x', {}, false],
  ['node-', 'ab', 'ax', { file: 'v2/us.yaml' }, false],
  ['node-', 'ab', 'ax', { identities: [] }, false],
  ['node-', 'abc', 'abx', {}, true],
] as const)(
  'a file in another folder, whose nodes %s went from %s to %s, with %j, is the same: %s',
  ([prefix, before, after, more, isSame]) => {
    const fileOf = (folder: string, addresses: string) => {
      const nodes = [...addresses].map((address, index) => ({ id: `${prefix}${index + 10}`, address }));
      const pod = { id: `pod-${folder}`, address: folder, dns: 'pod' };
      return factsOf([], { file: `${folder}/aisbf-check.yaml`, pathDigest: folder, nodes: [...nodes, pod] });
    };
    expect(isSameFile(fileOf('v1', before), { ...fileOf('v2', after), ...more })).toBe(isSame);
  },
);

test.for([
  ['a fault that was there before', { spec: 'token', cause: 'known: node b' }, 'removed'],
  ['a new fault', { spec: 'token', cause: 'new: node d' }, 'untested'],
  ['no known reason', { spec: 'token' }, 'untested'],
  ['a new fault, but is none of its tests', { spec: 'other', cause: 'new: node d' }, 'removed'],
] as const)('a node was replaced, and a test fails for %s', ([, open, state]) => {
  const openTests = [{ spec: 'token', cause: 'known: node b' }, { spec: 'token' }];
  expect(stateAfterRemoval({ openTests }, factsOf(['a', 'b', 'd'], { openTests: [open] }))).toBe(state);
});
