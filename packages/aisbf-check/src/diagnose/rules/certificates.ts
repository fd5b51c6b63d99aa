import {
  casesOf,
  count,
  didNotPass,
  failed,
  failedWith,
  isOfCheck,
  nodesOf,
  plural,
  type ResultCode,
  text,
  unique,
} from '../../judge/result-queries.js';
import type { JudgedCase, RunView } from '../../judge/run-view.js';
import type { Suspect } from '../../model/finding.js';
import type { TestCase } from '../../model/test-case.js';
import { showCertificate } from '../describe/follow-up.js';
import type { NamedFinding } from '../describe/named-finding.js';
import { briefly } from '../describe/suspect-names.js';
import { failingOn, isBlocked, readsFrom, responsesFallTo, throughBalancer } from '../facts/consequences.js';
import { balancerSuspect, everything, nodeSuspect } from '../facts/suspects.js';
import { makeClaim } from '../make-claim.js';
import type { Claim, Rule } from '../rule.js';

type Variant = 'every-node' | 'balancer' | 'several-places' | undefined;

interface Kind {
  /** Of the result, and of the finding. */
  readonly code: ResultCode;
  /** Test cases with equal words have one cause. */
  readonly sameCause: (testCase: JudgedCase) => string;
  /** @param where the names of the places: for a title, and all of them */
  readonly finding: (variant: Variant, where: { readonly place: string; readonly places: string }, testCase: JudgedCase) => NamedFinding;
}

const fingerprint = (testCase: JudgedCase): string => text(testCase, 'fingerprint') ?? testCase.id;
const day = (testCase: JudgedCase): string => (text(testCase, 'validTo') ?? '').slice(0, 10);

const kinds: readonly Kind[] = [
  {
    code: 'certificate-expired',
    sameCause: fingerprint,
    finding: (variant, where, testCase) => ({
      id: 'certificate-expired',
      variant,
      values: { ...where, date: day(testCase), subject: text(testCase, 'subject') ?? '' },
    }),
  },
  {
    code: 'certificate-wrong-name',
    sameCause: fingerprint,
    finding: (variant, where) => ({ id: 'certificate-wrong-name', variant, values: where }),
  },
  {
    code: 'certificate-untrusted',
    sameCause: (testCase) => JSON.stringify([text(testCase, 'problem'), text(testCase, 'issuer')]),
    finding(variant, { place }, testCase): NamedFinding {
      const problem = text(testCase, 'problem') ?? '';
      // A code is about the authority. OpenSSL's own words are about the certificate itself, which no tls.ca repairs.
      if (problem.includes(' '))
        return { id: 'certificate-untrusted', variant: variant === undefined ? 'defect' : `${variant}-defect`, values: { place, problem } };
      const refinement = problem === 'UNABLE_TO_VERIFY_LEAF_SIGNATURE' ? 'no-issuer' : undefined;
      return { id: 'certificate-untrusted', variant, refinement, values: { place, issuer: text(testCase, 'issuer') ?? '' } };
    },
  },
  {
    code: 'certificate-expires-soon',
    sameCause: fingerprint,
    finding: (variant, where, testCase) => ({
      id: 'certificate-expires-soon',
      variant: variant === 'every-node' ? undefined : variant,
      values: { ...where, days: plural(count(testCase, 'daysLeft'), 'day') },
    }),
  },
];

const suspectOf = ({ cell }: JudgedCase): Suspect => {
  if (cell.node !== undefined) return nodeSuspect(cell.node);
  return cell.entry === 'balancer' ? balancerSuspect : { factor: 'environment', level: cell.part ?? '' };
};

function variantFor(view: RunView, cases: readonly JudgedCase[]): Variant {
  if (cases.every(({ cell }) => cell.node !== undefined)) return cases.length === nodesOf(view).length ? 'every-node' : undefined;
  return cases.every(({ cell }) => cell.entry === 'balancer') ? 'balancer' : 'several-places';
}

const isOffer = (testCase: TestCase): boolean => testCase.node !== undefined && testCase.part !== undefined;

const died = (testCase: JudgedCase): boolean => failedWith(testCase, 'no-answer', 'gateway-error', 'unexpected-status', 'balancer-failed');

/** What is lost because nobody gets a connection there: clients hang up on such a certificate. */
function lostTo(view: RunView, cases: readonly JudgedCase[]): readonly JudgedCase[] {
  const nodes = cases.flatMap(({ cell }) => cell.node ?? []);
  const ofBalancer = cases.some(({ cell }) => cell.entry === 'balancer');
  const environments = cases.flatMap(({ cell }) => (cell.node === undefined && cell.entry === undefined ? (cell.part ?? []) : []));
  return [
    ...nodes.flatMap((node) => [
      ...failingOn(view, node).filter((testCase) => !failedWith(testCase, 'tls-differs')),
      ...throughBalancer(view, node, died),
    ]),
    ...(nodes.length === 0 ? [] : [...responsesFallTo(view, nodes), ...readsFrom(view, nodes)]),
    ...view.cells.filter(
      (testCase) =>
        !isOfCheck(testCase, 'tls') && ofBalancer && testCase.cell.entry === 'balancer' && (failed(testCase) || isBlocked(testCase)),
    ),
    ...casesOf(view, 'prefix-isolation').filter((testCase) => environments.includes(testCase.cell.part ?? '') && didNotPass(testCase)),
  ];
}

function about(view: RunView, kind: Kind, cases: readonly JudgedCase[], suspects: readonly Suspect[]): readonly Claim[] {
  const [first] = cases;
  if (first === undefined) return [];
  const names = cases.map((testCase) => suspectOf(testCase).level);
  return [
    makeClaim('certificates', {
      finding: kind.finding(variantFor(view, cases), { place: briefly(names), places: names.join(', ') }, first),
      suspects,
      facts: cases.map(
        (testCase) =>
          `${suspectOf(testCase).level} presents ${text(testCase, 'subject')}, issued by ${text(testCase, 'issuer')}, valid until ${day(testCase)}${text(testCase, 'problem') === undefined ? '' : ` (${text(testCase, 'problem')})`}`,
      ),
      next: showCertificate(view, first.cell),
      explains: [...cases, ...(kind.code === 'certificate-expires-soon' ? [] : lostTo(view, cases))],
    }),
  ];
}

/** Equal certificates on several nodes are one cause; on every https address there is, a cause of everything. */
function ofKind(view: RunView, kind: Kind): readonly Claim[] {
  const shown = casesOf(view, 'tls').filter(({ cell }) => !isOffer(cell));
  const red = shown.filter((testCase) => failedWith(testCase, kind.code));
  const causes = unique(red.map(kind.sameCause));
  return causes.flatMap((cause) => {
    const cases = red.filter((testCase) => kind.sameCause(testCase) === cause);
    if (cases.length > 1 && cases.length === shown.length) return about(view, kind, cases, [everything]);
    const factors = unique(cases.map((testCase) => suspectOf(testCase).factor));
    return factors.flatMap((factor) => {
      const own = cases.filter((testCase) => suspectOf(testCase).factor === factor);
      return about(view, kind, own, own.map(suspectOf));
    });
  });
}

/** Certificates that clients hang up on, or soon will. */
export const certificates: Rule = {
  id: 'certificates',
  propose: (view) => kinds.flatMap((kind) => ofKind(view, kind)),
};
