import type { Evidence, FactorName, Suspect } from '../../model/finding.js';
import { joinNamesShort } from './suspect-names.js';

type Counts = Pick<Evidence, 'inside' | 'outside'>;

export interface Counted {
  readonly noun: 'test' | 'request' | 'chat' | 'run';
  /** The words after the noun, such as `in shared-cache`. */
  readonly which?: string;
  /** True if the count covers every such test of the suspects. The sentence may then say "all". */
  readonly isAll?: boolean;
  /** True if the two groups of tests differ in more than the suspects. The sentence must then count each group. */
  readonly differsOtherwise?: boolean;
  /** The nodes that the suspects are compared with. */
  readonly otherNodes?: readonly string[];
  /** True if a node that is no suspect has no result for these tests. The sentence must then not say "the other nodes". */
  readonly omitsNodes?: boolean;
}

/** For each kind of suspect: the words before its name, and the words for the group that it is compared with. */
const PHRASES: Readonly<Partial<Record<FactorName, { readonly prefix: string; readonly others: string }>>> = {
  node: { prefix: 'on', others: 'on the other nodes' },
  identity: { prefix: 'as', others: 'as other identities' },
  route: { prefix: 'on route', others: 'on other routes' },
  provider: { prefix: 'with provider', others: 'with other providers' },
  vantage: { prefix: 'from', others: 'from elsewhere' },
  environment: { prefix: 'for environment', others: 'for other environments' },
};

/** Two opposite phrases, such as `on aisbf-3` and `on the other nodes`. */
interface Contrast {
  readonly inside: string;
  readonly outside: string;
}

const VIA_BALANCER = 'through the balancer';
const DIRECTLY = 'directly on the nodes';

function contrastOf(kind: FactorName, suspects: readonly Suspect[]): Contrast | undefined {
  const names = suspects.filter(({ factor }) => factor === kind).map(({ level }) => level);
  if (kind === 'entry')
    return names.includes('balancer') ? { inside: VIA_BALANCER, outside: DIRECTLY } : { inside: DIRECTLY, outside: VIA_BALANCER };
  const phrase = PHRASES[kind];
  return phrase === undefined ? undefined : { inside: `${phrase.prefix} ${joinNamesShort(names)}`, outside: phrase.others };
}

function contrastsOf(suspects: readonly Suspect[]): readonly Contrast[] {
  const kinds = new Set(suspects.map(({ factor }) => factor));
  return [...kinds].map((kind) => contrastOf(kind, suspects)).filter((contrast) => contrast !== undefined);
}

/** Returns the phrase that locates the suspects, such as `on aisbf-3 as admin`. */
export const suspectsLocationPhrase = (suspects: readonly Suspect[]): string =>
  contrastsOf(suspects)
    .map(({ inside }) => inside)
    .join(' ');

const MAX_NAMED_NODES = 2;

const passVerb = (count: number): string => (count === 1 ? 'passes' : 'pass');
const failVerb = (count: number): string => (count === 1 ? 'fails' : 'fail');

/** Example: `all 5 requests that need the user database fail on n2 and pass on n1 and n3`. */
export function countsSentence({ inside, outside }: Counts, suspects: readonly Suspect[], counted: Counted = { noun: 'test' }): string {
  const { noun, which = '', isAll = false, differsOtherwise = false, otherNodes = [], omitsNodes = false } = counted;
  const contrasts = contrastsOf(suspects);
  const allPrefix = isAll && inside.of > 2 ? 'all ' : '';
  const count = inside.failed < inside.of ? `${inside.failed} of ${inside.of}` : `${allPrefix}${inside.of}`;
  const words = [count, inside.of === 1 ? noun : `${noun}s`, which, failVerb(inside.failed), suspectsLocationPhrase(suspects)];
  const insideClause = words.filter((word) => word !== '').join(' ');
  if (outside.of === 0) return insideClause;
  const onlyContrast = contrasts.length === 1 ? contrasts[0] : undefined;
  const namesNodes =
    suspects.every(({ factor }) => factor === 'node') && otherNodes.length > 0 && (omitsNodes || otherNodes.length <= MAX_NAMED_NODES);
  const elsewhere = namesNodes ? `on ${joinNamesShort(otherNodes)}` : (onlyContrast?.outside ?? 'elsewhere');
  if (outside.failed > 0) return `${insideClause}; ${outside.failed} of ${outside.of} ${failVerb(outside.failed)} ${elsewhere}`;
  // Requests to another route or provider are different requests.
  const areSameTests = !differsOtherwise && !suspects.some(({ factor }) => factor === 'route' || factor === 'provider');
  if (areSameTests && inside.failed > 0) return `${insideClause} and ${passVerb(inside.failed)} ${elsewhere}`;
  return `${insideClause}; ${outside.of > 2 ? 'all ' : ''}${outside.of} ${passVerb(outside.of)} ${elsewhere}`;
}

export function leadsWithCounts({ inside, outside }: Counts, suspects: readonly Suspect[]): boolean {
  // Tests that compare nodes fail on the minority. If the suspects are the majority, only the other nodes fail, which would mislead.
  const failsOnlyElsewhere = inside.failed === 0 && outside.failed > 0;
  return suspects.length > 0 && inside.of > 0 && !failsOnlyElsewhere;
}
