import { attempt, uniqBy } from 'es-toolkit';
import { z } from 'zod';
import { dataStrings } from '../../judge/result-queries.js';
import type { JudgedCase, RunView } from '../../judge/run-view.js';
import { differencesOf, isOfSetting } from '../resolve/differing-settings.js';
import type { Claim } from '../rule.js';

const memberSchema = z.object({ provider: z.string(), model: z.string(), weight: z.number() });

/** One group of nodes, with its value as JSON text. The value is undefined if these nodes have none. */
export interface Side {
  readonly nodes: readonly string[];
  readonly value: string | undefined;
}

/** A value on which two groups of nodes differ. */
export interface ValueDifference {
  /** The compared item, such as `rotations`. */
  readonly item: string;
  /** The keys that lead to the value, joined by dots. */
  readonly path: string;
  /** Set if the values are the weights of this member of a rotation. */
  readonly member?: { readonly provider: string; readonly model: string };
  readonly sides: readonly [Side, Side];
}

/** A line of `data.diff`, such as `~ a.b: 1 -> 2`. A line without a path begins with its JSON value. */
const DIFF_LINE = /^([-+~]) (?:([^"[{].*?): )?(.*)$/s;

/** A line that holds no values, such as the count of omitted lines, gives a difference without values. */
function readLine(judged: JudgedCase, line: string): ValueDifference {
  const [, sign, path = '', text = ''] = DIFF_LINE.exec(line) ?? [];
  const [, from, to] = (sign === '~' && /^(.*?) -> (.*)$/s.exec(text)) || [];
  const item = judged.test.part ?? '';
  const member = item === 'rotations' ? memberSchema.safeParse(attempt((): unknown => JSON.parse(text))[1]).data : undefined;
  const value = member === undefined ? text : String(member.weight);
  return {
    item,
    path,
    ...(member && { member }),
    sides: [
      { nodes: dataStrings(judged, 'nodes'), value: sign === '+' ? value : to },
      { nodes: dataStrings(judged, 'comparedWith'), value: sign === '-' ? value : from },
    ],
  };
}

const isSameMember = (a: ValueDifference, b: ValueDifference): boolean =>
  a.member !== undefined && a.path === b.path && a.member.provider === b.member?.provider && a.member.model === b.member.model;

/** The diff lists a member with a changed weight twice: as missing, and as added. */
function pairWeights(differences: readonly ValueDifference[]): readonly ValueDifference[] {
  return differences.flatMap((difference): readonly ValueDifference[] => {
    const [missing, added, ...more] = differences.filter((other) => isSameMember(difference, other));
    if (missing?.sides[1].value === undefined || added?.sides[0].value === undefined || more.length > 0) return [difference];
    return difference === added ? [{ ...added, sides: [added.sides[0], missing.sides[1]] }] : [];
  });
}

export function valueDifferencesOf(view: RunView, claim: Claim): readonly ValueDifference[] {
  const all = differencesOf(view, claim);
  const comparisons = all.some(isOfSetting) ? all.filter(isOfSetting) : all;
  const groupsOf = (judged: JudgedCase) => [dataStrings(judged, 'nodes'), dataStrings(judged, 'comparedWith')].toSorted().join(' ');
  return uniqBy(comparisons, (judged) => `${judged.test.part} ${groupsOf(judged)}`).flatMap((judged) =>
    pairWeights(dataStrings(judged, 'diff').map((line) => readLine(judged, line))),
  );
}
