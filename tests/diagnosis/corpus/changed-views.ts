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

function viewWith(view: RunView, cases: readonly JudgedCase[], observations: readonly Observation[]): RunView {
  const byKey = new Map(observations.map((observation) => [observation.question.key, observation]));
  return {
    ...view,
    cases,
    record: { ...view.record, observations },
    responses: { get: (key) => byKey.get(key), all: () => byKey.values() },
  };
}

/** Gives the nodes other names, and reverses their order in the cluster file and in each check. */
export function withOtherNodes(view: RunView, names: ReadonlyMap<string, string>): RunView {
  const checks = view.cases.map(({ test }) => test.check);
  const rank = ({ test }: JudgedCase): number => checks.indexOf(test.check) * 1000 - nodesOf(view).indexOf(test.node ?? '');
  const cases = view.cases.map((judged) => [rank(judged), judged] as const).toSorted(([a], [b]) => a - b);
  const cluster = { ...view.ctx.cluster, nodes: renamed(view.ctx.cluster.nodes.toReversed(), names) };
  const changed = viewWith(
    view,
    renamed(
      cases.map(([, judged]) => judged),
      names,
    ),
    renamed([...view.responses.all()], names),
  );
  return { ...changed, ctx: { ...view.ctx, cluster } };
}

/** Withholds the chats that passed on a node. */
export function withoutPassingChats(view: RunView, node: string): RunView {
  const isWithheld = ({ test, result }: JudgedCase): boolean => test.node === node && test.route !== undefined && result.status === 'pass';
  const keys = new Set(view.cases.filter(isWithheld).flatMap(({ result }) => result.evidence));
  const skipped = { status: 'not-evaluated', code: 'withheld', data: { because: 'budget' } } as const;
  return viewWith(
    view,
    view.cases.map((judged) => (isWithheld(judged) ? { ...judged, result: { ...judged.result, ...skipped } } : judged)),
    [...view.responses.all()].map((observation) =>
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
      view.cases.filter(({ test }) => test.node === faulty),
      swap,
    ).map((copy) => [copy.id, copy]),
  );
  const goesTo = (node: string) => (observation: Observation) =>
    observation.question.kind === 'http' && observation.question.to.kind === 'node' && observation.question.to.id === node;
  const all = [...view.responses.all()];
  return viewWith(
    view,
    view.cases.map((judged) => copies.get(judged.id) ?? judged),
    [...all.filter((observation) => !goesTo(twin)(observation)), ...renamed(all.filter(goesTo(faulty)), swap)],
  );
}
