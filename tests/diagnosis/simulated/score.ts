import { type Cause, isSame, type Level, supportOf } from './hidden-cause.js';
import type { World } from './world.js';

/** One of an engine's findings. */
export interface Finding {
  readonly kind: 'attributed' | 'aliased' | 'ambiguous' | 'everything' | 'unattributed';
  readonly cause: Cause;
  readonly rivals: readonly Cause[];
  readonly doubtful: readonly Level[];
}

export interface Score {
  /** Every cause is named, and nothing else. */
  readonly isExact: boolean;
  /** A false positive is reported as `attributed`, or `everything` is wrongly reported as the cause. */
  readonly isWrongButSure: boolean;
  /** A false positive of any kind is reported without an alternative. */
  readonly isWrongWithoutAlternative: boolean;
  readonly isSure: boolean;
  readonly alternatives: number;
}

const nameOf = (cause: Cause): string =>
  cause
    .map(({ factor, level }) => `${factor}=${level}`)
    .toSorted()
    .join('&');

/** A group of nodes and its nodes named one by one are the same result. */
const partsOf = (cause: Cause): readonly Cause[] =>
  new Set(cause.map(({ factor }) => factor)).size === 1 ? cause.map((one) => [one]) : [cause];

/** A longer list of alternatives is useless to a reader, so it does not count. */
const MAX_ALTERNATIVES = 64;

/** Compares an engine's findings with the true causes. */
export function scoreOf({ outcomes, causes }: World, findings: readonly Finding[]): Score {
  const period = causes.find(({ kind }) => kind === 'every')?.cause[0]?.level;
  const wanted = new Set(causes.filter(({ kind }) => kind !== 'every').flatMap(({ cause }) => partsOf(cause).map(nameOf)));
  const areAlike = (one: Cause, other: Cause): boolean => isSame(supportOf(one, outcomes), supportOf(other, outcomes));

  /** Returns the true causes that a finding names, or undefined if any part of it is wrong. */
  const foundBy = ({ kind, cause, rivals }: Finding): readonly string[] | undefined => {
    const named = cause.find(({ factor }) => factor === 'order');
    if (named !== undefined) return named.level === period ? [named.level] : undefined;
    // A periodic failure may be reported as a share of everything, or as unexplained failures.
    if (kind === 'everything' || kind === 'unattributed') return period !== undefined ? [period] : kind === 'unattributed' ? [] : undefined;
    const others = kind === 'attributed' ? [] : rivals.flatMap(partsOf);
    const found = partsOf(cause).map((part) => {
      if (wanted.has(nameOf(part))) return nameOf(part);
      const twin =
        others.length > MAX_ALTERNATIVES ? undefined : others.find((other) => wanted.has(nameOf(other)) && areAlike(other, part));
      return twin === undefined ? undefined : nameOf(twin);
    });
    return found.includes(undefined) ? undefined : found.filter((name) => name !== undefined);
  };

  const found = findings.map(foundBy);
  const wrong = findings.filter((_, index) => found[index] === undefined);
  const isSure = ({ kind }: Finding): boolean => kind === 'attributed' || kind === 'everything';
  const all = new Set(found.flatMap((names) => names ?? []));
  return {
    isExact: wrong.length === 0 && [...wanted, ...(period === undefined ? [] : [period])].every((name) => all.has(name)),
    isWrongButSure: wrong.some(isSure),
    isWrongWithoutAlternative: wrong.some(
      (finding) => finding.kind === 'everything' || (finding.rivals.length === 0 && finding.doubtful.length === 0),
    ),
    isSure: findings.some(({ kind }) => kind === 'attributed' || kind === 'aliased'),
    alternatives: findings.reduce((sum, { rivals }) => sum + rivals.length, 0),
  };
}
