import type { Assessment, JudgedCase, Observation, Route, RunView } from 'aisbf-check/runs';

/** These rules hold for every run, whatever was wrong with the cluster. They use the public interface only, not the code that they test. */

/** Failures that a healthy cluster gives on purpose: a write in a read-only transaction, and the reload of released nodes. */
const EXPECTED_FAILURE = /READ_ONLY_TRANSACTION|reload-config/;

/** These reasons for a missing result may go away with time. */
const TRANSIENT = ['busy', 'interrupted', 'used-before', 'others-used-the-token', 'not-at-once', 'own-clock-set', 'intermittent'];
const TRANSIENT_CODES = ['in-cooldown', 'observer-failed'];

function checksOf({ expect }: Route): readonly string[] {
  return [
    'route-matrix',
    ...(expect.maxLatencyMs === undefined ? [] : ['latency']),
    ...(expect.maxTokens === undefined ? [] : ['cost']),
    ...(expect.streaming === true ? ['streaming'] : []),
  ];
}

function promisesAllRoutes({ view: { record }, document }: Assessment): boolean {
  const { cluster, selection, shard } = record.started;
  const isWhole = selection === undefined && shard === undefined && cluster.budget === undefined;
  return document.exitCode === 0 && cluster.allow.includes('spends') && isWhole && document.findings.every(({ waived }) => waived === null);
}

/** Rule 1: with `spends`, exit code 0 means that every declared route met its expectation on every node. */
function untestedRoutes(assessment: Assessment): readonly string[] {
  if (!promisesAllRoutes(assessment)) return [];
  const { cases, record } = assessment.view;
  const { nodes, routes } = record.started.cluster;
  const checksOfRun = record.started.checks.map(({ id }) => id);
  const isMet = (route: string, node: string, check: string): boolean => {
    const statuses = cases.flatMap(({ test, result }) =>
      test.route === route && test.node === node && test.check === check ? result.status : [],
    );
    // The chat must have completed, while a limit may be untestable, such as the cost of a provider that reports no usage.
    const isTested = statuses.includes('pass') || (check !== 'route-matrix' && statuses.includes('not-applicable'));
    return isTested && !statuses.includes('fail');
  };
  const probedNodes = nodes.filter(({ drain }) => drain === undefined);
  return routes.flatMap((route) =>
    checksOf(route)
      .filter((check) => checksOfRun.includes(check) && probedNodes.some((node) => !isMet(route.id, node.id, check)))
      .map((check) => `exit code 0, but ${check} of ${route.id} did not pass on every node`),
  );
}

function hasFailed({ question, outcome }: Observation): boolean {
  if (outcome.kind === 'unanswered') return outcome.class !== 'store-denied' && !EXPECTED_FAILURE.test(outcome.message);
  return (
    outcome.kind === 'answered' && outcome.answer.kind === 'http' && outcome.answer.status >= 500 && !EXPECTED_FAILURE.test(question.key)
  );
}

const evidenceOf = (cases: readonly JudgedCase[]): ReadonlySet<string> => new Set(cases.flatMap(({ result }) => result.evidence));

function componentsOf({ question: { factors }, outcome }: Observation): readonly string[] {
  const { node, identity, provider, candidates = [], entry } = factors;
  const account = outcome.kind === 'unanswered' ? [`setting ${outcome.setting}`] : [];
  const providers = [provider, ...candidates].map((id) => `provider ${id}`);
  return [
    `node ${node}`,
    `identity ${identity}`,
    ...providers,
    ...account,
    ...(entry === 'balancer' ? ['entry', 'node'] : []),
    'store',
    'everything',
  ];
}

/** Rule 2: every failed probe belongs to a finding or to a remark, unless it only lacks a grant. */
function hiddenFailures({ view, document, causes }: Assessment): readonly string[] {
  if (view.record.started.shard !== undefined) return [];
  const explained = evidenceOf(view.cases.filter(({ id }) => causes.has(id)));
  const suspects = new Set(
    document.findings.flatMap(({ culprits }) => culprits.flatMap(({ factor, level }) => [factor, `${factor} ${level}`])),
  );
  const orphans = [...view.responses.all()].filter(
    (probe) => hasFailed(probe) && !explained.has(probe.question.key) && !componentsOf(probe).some((name) => suspects.has(name)),
  );
  const remarked = Number(/^(\d+) probes? failed/m.exec(document.remarks?.join('\n') ?? '')?.[1] ?? 0);
  return orphans.length <= remarked ? [] : [`${orphans.length - remarked} failed probes belong to no finding and no remark`];
}

const mayPassWithTime = ({ cases }: RunView, check: string, reason: string): boolean =>
  cases.some(
    ({ test, result }) =>
      test.check === check &&
      result.reason === reason &&
      (TRANSIENT.includes(String(result.data['because'])) || TRANSIENT_CODES.includes(result.code)),
  );

/** Rule 3: "run it again" is advised only where time can change the result. */
function futileAdvice({ view, document }: Assessment): readonly string[] {
  return document.inconclusive
    .filter(({ check, reason, hint }) => /run it again/i.test(hint) && !mayPassWithTime(view, check, reason))
    .map(({ check }) => `advises to run ${check} again, although time changes nothing`);
}

/** Returns one line for each rule that the verdict of a run violates. */
export const brokenVerdictRules = (assessment: Assessment): readonly string[] => [
  ...untestedRoutes(assessment),
  ...hiddenFailures(assessment),
  ...futileAdvice(assessment),
];
