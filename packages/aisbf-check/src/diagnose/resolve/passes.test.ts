import { expect, it } from 'vitest';
import { diagnosed, diagnosedRerun } from '../../../testing/stored/diagnosed.js';
import { http, taking } from '../../../testing/stored/edits.js';
import { failing, skipped } from '../../../testing/stored/given-results.js';
import { stored } from '../../../testing/stored/records.js';
import { withResults } from '../../../testing/stored/with-results.js';
import { hostOf } from '../../cluster-file/dns-names.js';
import { probedNodesOf } from '../../judge/result-queries.js';
import type { RunView } from '../../judge/run-view.js';
import { fingerprintOf } from '../../model/fingerprint.js';
import { claimsByRules, diagnoseFully } from '../diagnose.js';
import { nodeSuspect } from '../facts/suspects.js';
import type { Rule } from '../rule.js';
import { allRules } from '../rules/registry.js';
import { PASSES, type Pass } from './passes.js';

const viewOf = (record: string): RunView => diagnosed(stored(record)).view;

function withFlakyChats(view: RunView): RunView {
  const cells = view.cells.map((one) =>
    one.cell.check === 'route-matrix' ? { ...one, verdict: { ...one.verdict, flaky: true as const } } : one,
  );
  return { ...view, cells };
}

function afterRollout(view: RunView): RunView {
  const { started, ended } = view.record;
  const nodes = started.cluster.nodes.map((node) => ({ ...node, dns: 'pods' }));
  const dnsChanges = [{ id: 'pods', left: nodes.map(({ url }) => hostOf(url)), joined: [] }];
  const cluster = { ...started.cluster, nodes };
  return { ...view, record: { ...view.record, started: { ...started, cluster }, ...(ended && { ended: { ...ended, dnsChanges } }) } };
}

/** The ways in which a pass's record is changed, if the corpus has none that needs it as it is. */
const CHANGES: Readonly<Record<string, (view: RunView) => RunView>> = {
  'detach-cooldowns': (view) => withResults(view, [failing({ check: 'database-state', part: 'locks' }, 'table-unreadable')]),
  'exceeded-limits': (view) =>
    withResults(view, [failing({ check: 'cost', route: 'chat-default' }, 'too-expensive', { tokens: 900, max: 100 })]),
  'common-slowness': () =>
    diagnosedRerun({
      edits: [taking(http({ chat: true }), 2800), taking(({ factors }) => factors.candidates?.includes('alpha') === true, 5200)],
    }).view,
  'flaky-tests': withFlakyChats,
  'time-out-controls': (view) =>
    withResults(view, [
      skipped({ check: 'route-matrix' }, 'withheld', { because: 'budget' }),
      failing({ check: 'route-matrix', node: 'aisbf-1' }, 'no-answer', { class: 'headers-timeout' }),
    ]),
  'departed-nodes': afterRollout,
};

const blameLastNode: Rule = {
  id: 'planted',
  propose: (view) =>
    claimsByRules(view).map((claim) => ({
      ...claim,
      finding: { ...claim.finding, culprits: probedNodesOf(view).slice(-1).map(nodeSuspect) },
    })),
};

/** These passes act where no rule knows the fault, and where a rule is wrong. */
const RULES: Readonly<Record<string, readonly Rule[]>> = { 'merge-by-source': [], verify: [blameLastNode] };

it.each(PASSES)('$record gives other findings without $name', ({ name, record }) => {
  const view = CHANGES[name]?.(viewOf(record)) ?? viewOf(record);
  const findingsWith = (passes: readonly Pass[]) =>
    diagnoseFully(view, new Date(view.record.started.at), RULES[name] ?? allRules, passes).findings.map((finding) => [
      fingerprintOf(finding),
      finding.severity,
      finding.rivals,
    ]);
  expect(findingsWith(PASSES.filter((pass) => pass.name !== name))).not.toEqual(findingsWith(PASSES));
});
