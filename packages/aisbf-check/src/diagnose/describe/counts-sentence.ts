import type { Evidence, FactorName, Suspect } from '../../model/finding.js';
import { briefly } from './suspect-names.js';

type Counts = Pick<Evidence, 'inside' | 'outside'>;

/** Describes the tests that the sentence counts. */
export interface Counted {
  readonly noun: 'test' | 'request' | 'chat';
  /** The words after the noun, such as `of shared-cache`. */
  readonly which?: string;
  /** True if the suspects have no other tests that these words describe, so the sentence may say "all". */
  readonly isAll?: boolean;
  /** True if the tests without the suspects differ from the failed ones in more than the suspects. */
  readonly differsOtherwise?: boolean;
}

/** Each kind of suspect has the words before its name, and the words for the group that it is compared with. */
const PHRASES: Readonly<Partial<Record<FactorName, readonly [string, string]>>> = {
  node: ['on', 'on the other nodes'],
  identity: ['as', 'as other identities'],
  route: ['on route', 'on other routes'],
  provider: ['with provider', 'with other providers'],
  vantage: ['from', 'from elsewhere'],
  environment: ['for environment', 'for other environments'],
};

function contrastOf(factor: FactorName, suspects: readonly Suspect[]): readonly (readonly [string, string])[] {
  const names = suspects.filter((one) => one.factor === factor).map(({ level }) => level);
  const [through, direct] = ['through the balancer', 'on the nodes directly'];
  if (factor === 'entry') return [names.includes('balancer') ? [through, direct] : [direct, through]];
  const words = PHRASES[factor];
  return words === undefined ? [] : [[`${words[0]} ${briefly(names)}`, words[1]]];
}

const contrastsOf = (suspects: readonly Suspect[]) =>
  [...new Set(suspects.map(({ factor }) => factor))].flatMap((factor) => contrastOf(factor, suspects));

/** Returns the phrase that locates the suspects, such as `on aisbf-3 as admin`. */
export const whereOf = (suspects: readonly Suspect[]): string =>
  contrastsOf(suspects)
    .map(([there]) => there)
    .join(' ');

const fail = (count: number): string => (count === 1 ? 'fails' : 'fail');

/**
 * Returns a finding's first line of evidence, which compares the tests that involve the suspects (`inside`) with the others (`outside`):
 * `all 5 requests that need the user database fail on aisbf-3; the same 10 succeed on the other nodes`.
 */
export function countsSentence({ inside, outside }: Counts, suspects: readonly Suspect[], counted: Counted = { noun: 'test' }): string {
  const { noun, which = '', isAll = false, differsOtherwise = false } = counted;
  const contrasts = contrastsOf(suspects);
  const count = inside.failed < inside.of ? `${inside.failed} of ${inside.of}` : `${isAll && inside.of > 2 ? 'all ' : ''}${inside.of}`;
  const words = [count, inside.of === 1 ? noun : `${noun}s`, which, fail(inside.failed), whereOf(suspects)];
  const here = words.filter((word) => word !== '').join(' ');
  if (outside.of === 0) return here;
  const elsewhere = (contrasts.length === 1 ? contrasts[0]?.[1] : undefined) ?? 'elsewhere';
  if (outside.failed > 0) return `${here}; ${outside.failed} of ${outside.of} ${fail(outside.failed)} ${elsewhere}`;
  // Requests to another route or provider are different requests, so the sentence must not call them "the same".
  if (differsOtherwise || suspects.some(({ factor }) => factor === 'route' || factor === 'provider'))
    return `${here}; none of ${outside.of} fails ${elsewhere}`;
  return `${here}; the same ${outside.of === 1 ? `${noun} succeeds` : `${outside.of} succeed`} ${elsewhere}`;
}

/** Whether the first fact of a finding is the sentence with its counts. That sentence needs suspects, and counts that point to them. */
export function leadsWithCounts({ inside, outside }: Counts, suspects: readonly Suspect[]): boolean {
  // If the suspects are the majority, comparisons fail on the other nodes only, and the counts would point away from the suspects.
  const isOutvoting = inside.failed === 0 && outside.failed > 0;
  return suspects.length > 0 && inside.of > 0 && !isOutvoting;
}
