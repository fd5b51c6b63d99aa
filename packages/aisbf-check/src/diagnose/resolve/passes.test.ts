import { mapValues } from 'es-toolkit';
import { expect, it } from 'vitest';
import { answered } from '../../../testing/checks/outcomes.js';
import { diagnosed, diagnosedRerun } from '../../../testing/stored/diagnosed.js';
import { type Edit, http, instead, taking, type Where } from '../../../testing/stored/edits.js';
import { at, type Cases, failing, skipped } from '../../../testing/stored/given-results.js';
import { healthy, stored, storedIncident } from '../../../testing/stored/records.js';
import { both, lost, toNodes } from '../../../testing/stored/scenarios/parts.js';
import { diagnosedWith } from '../../../testing/stored/scenarios/scenario.js';
import { type Given, withResults } from '../../../testing/stored/with-results.js';
import { hostOf } from '../../cluster-file/dns-names.js';
import { probedNodesOf } from '../../judge/result-queries.js';
import type { RunView } from '../../judge/run-view.js';
import type { Finding } from '../../model/finding.js';
import { fingerprintOf } from '../../model/fingerprint.js';
import type { Outcome } from '../../model/observation.js';
import { claimsByRules, diagnoseFully } from '../diagnose.js';
import { nodeSuspect } from '../facts/suspects.js';
import type { Rule } from '../rule.js';
import { allRules } from '../rules/registry.js';
import { PASSES, type Passes } from './passes.js';

/** A run whose report is different without one pass. */
interface Example {
  readonly run: () => RunView;
  /** The default is all rules. */
  readonly rules?: readonly Rule[];
  /** A line of evidence that the report has only with the pass. */
  readonly fact?: string;
  /** Set if the pass changes only the evidence and advice of a finding, and neither its suspects nor its severity. */
  readonly keepsFindings?: true;
}

const viewOf = (record: string): RunView => diagnosed(stored(record)).view;

/** Takes a record of the corpus, and replaces the given results in it. */
const recorded = (record: string, ...results: readonly Given[]): Example => ({
  run: () => (results.length === 0 ? viewOf(record) : withResults(viewOf(record), results)),
});

const passing = (cases: Cases): Given => ({ where: at(cases), status: 'pass', code: 'ok' });
const overBudget = (cases: Cases): Given => skipped(cases, 'withheld', { because: 'budget' });

const mayReach =
  (provider: string): Where =>
  (request) =>
    request.kind === 'http' && request.chat?.providers?.includes(provider) === true;

const isDirectChat: Where = (request) => request.kind === 'http' && request.chat?.kind === 'direct';

/** Sends the selected probes at this second of the run, and ends them a second later with this outcome. */
const atSecond =
  (second: number, where: Where, outcome: Outcome): Edit =>
  (observation) =>
    where(observation.question, observation) ? { atMs: 1000 * second, durationMs: 1000, outcome } : undefined;

const chatChecksWith = (...edits: readonly Edit[]): RunView => diagnosedWith({ checks: ['node-health', 'route-matrix'], edits }).view;

function allChatsAreSlow(): RunView {
  const overAlpha: Where = ({ factors }) => factors.candidates?.includes('alpha') === true;
  return diagnosedRerun({ edits: [taking(http({ chat: true }), 2800), taking(overAlpha, 5200)] }).view;
}

function chatsAreFlaky(): RunView {
  const view = viewOf('healthy-lab');
  const cases = view.cases.map((judged) =>
    judged.test.check === 'route-matrix' ? { ...judged, result: { ...judged.result, flaky: true as const } } : judged,
  );
  return { ...view, cases };
}

function secondNodeHangsBehindBalancer(): RunView {
  const isServedBySecondNode = http({ balancer: 'aisbf-2' });
  const observations = healthy().observations.map((observation) => {
    if (!isServedBySecondNode(observation.question, observation)) return observation;
    const sideProbe = { atMs: observation.atMs, waitedMs: 5000, silentNodes: ['aisbf-2'] };
    return { ...observation, outcome: lost('headers-timeout'), sideProbe };
  });
  return diagnosedRerun({ record: { ...healthy(), observations } }).view;
}

function betaWaitsBehindAlpha(): RunView {
  const withheld = { kind: 'withheld', because: 'would-trip-cooldown', detail: '' } as const;
  return chatChecksWith(
    instead(mayReach('alpha'), withheld),
    instead(mayReach('beta'), withheld),
    atSecond(60, both(toNodes, isDirectChat, mayReach('alpha')), lost('headers-timeout')),
    atSecond(61, both(toNodes, isDirectChat, mayReach('beta')), lost('headers-timeout')),
  );
}

function brokenNodeStartsCooldown(): RunView {
  const content = "All providers in rotation 'chat' failed. Details:\n• beta: Rate limited (cooldown: 120s remaining, failures: 0)";
  const refusal = answered(429, {
    id: 'error-chat-1',
    object: 'chat.completion',
    error_details: [],
    aisbf_error: true,
    rotation_id: 'chat',
    choices: [{ message: { role: 'assistant', content } }],
  });
  const isRouteChat: Where = (request, observation) => !isDirectChat(request, observation);
  return chatChecksWith(
    atSecond(60, http({ node: 'aisbf-3', chat: true }), answered(500, { detail: 'Connection error.' })),
    atSecond(62, both(http({ node: 'aisbf-2' }), isRouteChat, mayReach('beta')), refusal),
  );
}

/** One route fails on the faulty node, and only another route was tested on another node. The node and the route fit equally well. */
function fewChatsWereSent(): RunView {
  const view = viewOf('node-memory-cache@aisbf-2');
  const [healthyNode = '', faultyNode = ''] = view.ctx.cluster.nodes.map(({ id }) => id);
  const [failingRoute = '', workingRoute = ''] = view.ctx.cluster.routes.map(({ id }) => id);
  return withResults(view, [
    overBudget({ check: ['route-matrix', 'latency', 'cost', 'streaming', 'balancer-parity'] }),
    passing({ check: 'route-matrix', node: healthyNode, route: workingRoute }),
    failing({ check: 'route-matrix', node: faultyNode, route: failingRoute }, 'unexpected-status', { status: 418 }),
  ]);
}

function allNodesLeftInRollout(): RunView {
  const view = viewOf('node-flaps@aisbf-3');
  const { started, ended } = view.record;
  const nodes = started.cluster.nodes.map((node) => ({ ...node, dns: 'pods' }));
  const dnsChanges = [{ id: 'pods', left: nodes.map(({ url }) => hostOf(url)), joined: [] }];
  const cluster = { ...started.cluster, nodes };
  return { ...view, record: { ...view.record, started: { ...started, cluster }, ...(ended && { ended: { ...ended, dnsChanges } }) } };
}

const blameLastNode: Rule = {
  id: 'planted',
  propose: (view) =>
    claimsByRules(view).map((claim) => ({
      ...claim,
      finding: { ...claim.finding, culprits: probedNodesOf(view).slice(-1).map(nodeSuspect) },
    })),
};

/** Each pass has a record of the corpus that needs it. If no record does as it is, its responses or results are edited first. */
const EXAMPLES: Readonly<Record<string, Example>> = {
  'detach-cooldowns': recorded(
    'node-disabled-provider@aisbf-1-alpha',
    failing({ check: 'database-state', part: 'locks' }, 'table-unreadable'),
  ),
  'choose-causes': recorded('balancer-cuts-streams'),
  // This pass matters most where no rule knows the fault.
  'merge-by-source': { ...recorded('node-flaps@aisbf-3'), rules: [] },
  'common-cause': recorded('mysql-hangs-with-readme'),
  'exceeded-limits': recorded('healthy-lab', failing({ check: 'cost', route: 'chat-default' }, 'too-expensive', { tokens: 900, max: 100 })),
  correlations: recorded('billing-filter-crashes-for-user'),
  'slow-chats': { run: allChatsAreSlow },
  'near-timeouts': recorded('redis-down-with-playbook'),
  'route-severity': recorded('link-to-provider-stops'),
  'attach-specs': recorded('mysql-hangs-with-readme'),
  'failed-specs': recorded('nodes-drop-response-format'),
  'skipped-routes': recorded('spare-without-key'),
  'flaky-tests': { run: chatsAreFlaky },
  'what-works': recorded('new-address-on-one-node'),
  'provider-controls': recorded('error-in-every-second-200'),
  'spec-controls': {
    ...recorded(
      'nodes-drop-response-format',
      passing({ check: 'specs', node: ['aisbf-1', 'aisbf-3'] }),
      passing({ check: 'specs', entry: 'balancer' }),
    ),
    fact: 'it failed on aisbf-2 and passed elsewhere, but too few tests ran to rule out chance',
  },
  'balancer-timeouts': { run: secondNodeHangsBehindBalancer, fact: 'meanwhile aisbf-2 did not respond to GET /, and the other nodes did' },
  'stalled-store': recorded('redis-hangs-with-latency-specs'),
  'node-timeouts': recorded(
    'healthy-lab',
    overBudget({ check: 'route-matrix' }),
    failing({ check: 'route-matrix', node: 'aisbf-1' }, 'no-answer', { class: 'headers-timeout' }),
  ),
  'queued-chats': { run: betaWaitsBehindAlpha, fact: 'other chats timed out on a node that had not responded since one of these calls' },
  'stale-nodes': recorded('user-provider-renamed'),
  'provider-effects': recorded('error-in-every-second-200'),
  'own-cooldowns': { run: brokenNodeStartsCooldown, fact: 'later chats ran into the cooldown that this failure started' },
  'neighbour-cooldowns': recorded('t03-staging-starts-cooldown'),
  'unsent-specs': {
    ...recorded('redis-hangs-with-latency-specs', skipped({ check: 'specs', node: 'aisbf-1' }, 'withheld', { because: 'waited-too-long' })),
    fact: 'chats hang, so 14 tests could not be sent',
    keepsFindings: true,
  },
  'merge-equal': recorded('new-key-on-one-node'),
  'dropped-models': { run: () => diagnosed(storedIncident('sign-in-on-one-node')).view },
  // This pass acts only where a rule is wrong.
  verify: { ...recorded('node-disabled-provider@aisbf-1-alpha'), rules: [blameLastNode] },
  'departed-nodes': { run: allNodesLeftInRollout },
  'wrong-addresses': { run: () => diagnosed(storedIncident('base-url-as-entry')).view },
};

it('has an example for every pass', () => {
  const passes = Object.values(PASSES).flat();
  expect(Object.keys(EXAMPLES)).toEqual(passes.map(({ name }) => name));
});

const decisionsIn = (findings: readonly Finding[]) => findings.map((finding) => [fingerprintOf(finding), finding.severity, finding.rivals]);
const factsIn = (findings: readonly Finding[]): string => findings.flatMap(({ evidence }) => evidence.facts).join('\n');

it.each(Object.entries(EXAMPLES))(
  'a run gets another report without the pass %s',
  (name, { run, rules = allRules, fact, keepsFindings }) => {
    const view = run();
    const findingsWith = (passes: Passes) => diagnoseFully(view, new Date(view.record.started.at), rules, passes).findings;
    const withPass = findingsWith(PASSES);
    const withoutPass = findingsWith(mapValues(PASSES, (stage) => stage.filter((pass) => pass.name !== name)));

    if (keepsFindings) expect(decisionsIn(withoutPass)).toEqual(decisionsIn(withPass));
    else expect(decisionsIn(withoutPass)).not.toEqual(decisionsIn(withPass));
    if (fact === undefined) return;
    expect(factsIn(withPass)).toContain(fact);
    expect(factsIn(withoutPass)).not.toContain(fact);
  },
);

it('does not explain HTTP 418 with a cache in memory on the same node', () => {
  const view = fewChatsWereSent();
  const { findings } = diagnoseFully(view, new Date(view.record.started.at));
  expect(findings).toHaveLength(2);
  expect(findings.find(({ id }) => id === 'node-uses-another-cache')?.checks).not.toContain('route-matrix');
});
