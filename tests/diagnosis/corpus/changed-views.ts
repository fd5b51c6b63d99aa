import { diagnose } from '../../../packages/aisbf-check/src/diagnose/diagnose.js';
import type { JudgedCase, RunView } from '../../../packages/aisbf-check/src/judge/run-view.js';
import type { Finding } from '../../../packages/aisbf-check/src/model/finding.js';
import { fingerprintOf } from '../../../packages/aisbf-check/src/model/fingerprint.js';
import type { Observation } from '../../../packages/aisbf-check/src/model/observation.js';

// Request keys hold hashes of node names, so these changes apply to a judged run, and not to its record.

export const findingsOf = (view: RunView): readonly Finding[] => diagnose(view, new Date(view.record.started.at));

export const nodesOf = (view: RunView): readonly string[] => view.ctx.cluster.nodes.map(({ id }) => id);

export const suspectsIn = (findings: readonly Finding[], ...kinds: readonly string[]): readonly string[] =>
  [
    ...new Set(findings.flatMap(({ culprits }) => culprits.filter(({ factor }) => kinds.includes(factor)).map(({ level }) => level))),
  ].toSorted();

export const summaryOf = (findings: readonly Finding[]): readonly string[] =>
  findings.map((finding) => `${fingerprintOf(finding)} ${finding.severity} ${finding.layer} ${finding.fix}`).toSorted();

export function renamed<T>(value: T, names: ReadonlyMap<string, string>): T {
  const pattern = new RegExp(`(?<![\\w-])(${[...names.keys()].join('|')})(?![\\w-])`, 'g');
  return JSON.parse(JSON.stringify(value).replace(pattern, (name) => names.get(name) ?? name));
}

function viewWith(view: RunView, cells: readonly JudgedCase[], observations: readonly Observation[]): RunView {
  const byKey = new Map(observations.map((observation) => [observation.question.key, observation]));
  return { ...view, cells, record: { ...view.record, observations }, seen: { get: (key) => byKey.get(key), all: () => byKey.values() } };
}

/** Gives the nodes other names, and reverses their order in the cluster file and in each check. */
export function withOtherNodes(view: RunView, names: ReadonlyMap<string, string>): RunView {
  const checks = view.cells.map(({ cell }) => cell.check);
  const rank = ({ cell }: JudgedCase): number => checks.indexOf(cell.check) * 1000 - nodesOf(view).indexOf(cell.node ?? '');
  const cells = view.cells.map((testCase) => [rank(testCase), testCase] as const).toSorted(([a], [b]) => a - b);
  const cluster = { ...view.ctx.cluster, nodes: renamed(view.ctx.cluster.nodes.toReversed(), names) };
  const changed = viewWith(
    view,
    renamed(
      cells.map(([, testCase]) => testCase),
      names,
    ),
    renamed([...view.seen.all()], names),
  );
  return { ...changed, ctx: { ...view.ctx, cluster } };
}

/** Withholds the chats that passed on a node. */
export function withoutPassingChats(view: RunView, node: string): RunView {
  const isWithheld = ({ cell, verdict }: JudgedCase): boolean =>
    cell.node === node && cell.route !== undefined && verdict.status === 'pass';
  const keys = new Set(view.cells.filter(isWithheld).flatMap(({ verdict }) => verdict.evidence));
  const skipped = { status: 'not-evaluated', code: 'withheld', data: { because: 'budget' } } as const;
  return viewWith(
    view,
    view.cells.map((testCase) => (isWithheld(testCase) ? { ...testCase, verdict: { ...testCase.verdict, ...skipped } } : testCase)),
    [...view.seen.all()].map((observation) =>
      keys.has(observation.question.key) && observation.question.kind === 'http' && observation.question.chat !== undefined
        ? { ...observation, outcome: { kind: 'withheld', because: 'budget', detail: '' } }
        : observation,
    ),
  );
}

/** Gives a healthy node the responses and results of the faulty one. */
export function withFaultOnBoth(view: RunView, faulty: string, twin: string): RunView {
  const swap = new Map([[faulty, twin]]);
  const copies = new Map(
    renamed(
      view.cells.filter(({ cell }) => cell.node === faulty),
      swap,
    ).map((copy) => [copy.id, copy]),
  );
  const goesTo = (node: string) => (observation: Observation) =>
    observation.question.kind === 'http' && observation.question.to.kind === 'node' && observation.question.to.id === node;
  const all = [...view.seen.all()];
  return viewWith(
    view,
    view.cells.map((testCase) => copies.get(testCase.id) ?? testCase),
    [...all.filter((observation) => !goesTo(twin)(observation)), ...renamed(all.filter(goesTo(faulty)), swap)],
  );
}
