import { casesNamed, hasCode, judged, type ResultCode, unique } from '../../judge/result-queries.js';
import type { JudgedCase, VantageView } from '../../judge/run-view.js';
import type { Finding, Suspect } from '../../model/finding.js';
import type { NamedFinding } from '../describe/named-finding.js';
import { makeClaim } from '../make-claim.js';
import type { Claim } from '../rule.js';

/** What rules say of something that gave no response to one machine: all that this machine can know of it. */
const SILENT: readonly string[] = [
  'node-unreachable',
  'nothing-responds',
  'balancer-unreachable',
  'database-unreachable',
  'cache-unreachable',
];
const DROPPING: readonly string[] = ['node-drops-connections', 'every-node-drops-connections'];

const STORES: Readonly<Record<string, string>> = { mysql: 'MySQL', redis: 'Redis' };

/** A component as a sentence names it; undefined: every node. */
function targetName({ culprits: [first] }: Pick<Finding, 'culprits'>): string | undefined {
  if (first === undefined || first.factor === 'everything') return undefined;
  if (first.factor === 'entry') return 'the balancer';
  return STORES[first.level] ?? first.level;
}

/** The name of a test case without the place that it was probed from. */
export const caseName = ({ cell: { vantage, ...testCase } }: JudgedCase): string => JSON.stringify(Object.entries(testCase).toSorted());

const NO_RESPONSE: readonly ResultCode[] = ['no-answer', 'store-unreachable', 'gateway-error'];

/** Whether nothing came back over the link that a claim is about: through the balancer a request takes another one. */
function isSilent(testCase: JudgedCase, { finding }: Claim): boolean {
  const isBalancers = finding.culprits.some(({ factor }) => factor === 'entry');
  return hasCode(testCase, 'no-answer', 'store-unreachable') && (testCase.cell.entry === 'balancer') === isBalancers;
}

const responded = (testCase: JudgedCase): boolean => judged(testCase) && !hasCode(testCase, ...NO_RESPONSE);

/** The places from where some of these test cases got a response. */
function reachedFrom(failures: readonly JudgedCase[], others: readonly VantageView[]): readonly string[] {
  const names = new Set(failures.map(caseName));
  return others
    .filter(({ cells }) => cells.some((testCase) => responded(testCase) && names.has(caseName(testCase))))
    .map(({ vantage }) => vantage);
}

function findingFor(claim: Claim, from: string): NamedFinding {
  const id = 'vantage-cannot-reach';
  const target = targetName(claim.finding);
  if (target === undefined) return { id, variant: 'nodes', values: { from } };
  return DROPPING.includes(claim.finding.id)
    ? { id, variant: 'drops', values: { from, target } }
    : { id, variant: undefined, values: { from, target } };
}

/**
 * What a rule says of a component that one place cannot reach, as the fault of the link between them. Undefined where it is something else, or where the
 * component responds to nobody.
 */
export function brokenLink(claim: Claim, view: VantageView, others: readonly VantageView[]): Claim | undefined {
  const { id, culprits, facts, next } = claim.finding;
  if (!SILENT.includes(id) && !DROPPING.includes(id)) return undefined;
  const explained = casesNamed(view, claim.explains);
  const reached = reachedFrom(
    explained.filter((testCase) => isSilent(testCase, claim)),
    others,
  );
  if (reached.length === 0) return undefined;
  const suspects: readonly Suspect[] = [
    ...culprits.filter(({ factor }) => factor !== 'everything'),
    { factor: 'vantage', level: view.vantage },
  ];
  return makeClaim(claim.rule, {
    finding: findingFor(claim, view.vantage),
    suspects,
    facts: [`the same test cases got responses from ${unique(reached).join(', ')}`, ...facts],
    next,
    explains: explained,
  });
}
