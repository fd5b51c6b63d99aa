import { isSubset } from 'es-toolkit';
import { joinNamesShort } from '../phrases/suspect-names.js';
import type { Side, ValueDifference } from './value-differences.js';

const MAX_TITLE_LENGTH = 70;

const NOUNS: ReadonlyMap<string, string> = new Map([
  ['providers', 'provider'],
  ['rotations', 'rotation'],
  ['autoselects', 'autoselect'],
]);

const clause = ({ nodes }: Side, one: string, several: string): string => `${joinNamesShort(nodes)} ${nodes.length === 1 ? one : several}`;

/** A cache in front of a node may serve an old listing, so titles say what a node lists, not what it has. */
const lists = (side: Side): string => clause(side, 'lists', 'list');
const does = (side: Side): string => clause(side, 'does', 'do');

function presenceTitles(what: string, own: Side, other: Side): readonly string[] {
  if (own.value !== undefined) return [`${lists(own)} ${what}; ${does(other)} not`];
  const absence = `${does(own)} not list ${what}`;
  return [`${absence}; ${does(other)}`, absence];
}

/** Returns the titles for one difference, the most detailed first. An endpoint is not quoted, because titles are sent in alerts. */
function titlesOf({ item, path, member }: ValueDifference, own: Side, other: Side): readonly string[] {
  const isChanged = own.value !== undefined && other.value !== undefined;
  if (item === 'version' && isChanged)
    return [[own, other].map((side) => `${clause(side, 'runs', 'run')} ${side.value?.replaceAll('"', '')}`).join('; ')];
  if (member !== undefined) {
    if (!isChanged) return presenceTitles(`${member.provider}/${member.model} in rotation ${path}`, own, other);
    const gives = (side: Side): string => clause(side, 'gives', 'give');
    return [` in rotation ${path}`, ''].map(
      (where) => `${gives(own)} ${member.provider} weight ${own.value}${where}; ${gives(other)} it ${other.value}`,
    );
  }
  const model = item === 'models' && !isChanged ? (own.value ?? other.value) : undefined;
  if (model !== undefined) return presenceTitles(model.replaceAll('"', ''), own, other);
  const noun = NOUNS.get(item);
  if (noun === undefined) return [];
  const [, id, field] = /^(.+)\.(\w+)$/.exec(path) ?? [];
  if (isChanged) return field === undefined ? [] : [`${lists(own)} a different ${field} for ${noun} ${id}`];
  // A whole rotation is a list, and a whole provider or autoselect is an object.
  const isWhole = (own.value ?? other.value)?.startsWith(item === 'rotations' ? '[' : '{') === true;
  return isWhole ? presenceTitles(`${noun} ${path}`, own, other) : [];
}

/** Returns a title that says what differs, if the differences are in one item between two groups of nodes, and the title fits. */
export function differenceTitle(differences: readonly ValueDifference[], suspects: readonly string[]): string | undefined {
  const [first] = differences;
  if (first === undefined) return undefined;
  const [own, other] = isSubset(suspects, first.sides[0].nodes) ? first.sides : [first.sides[1], first.sides[0]];
  const scopeOf = ({ item, sides }: ValueDifference): string => JSON.stringify([item, sides.map(({ nodes }) => nodes)]);
  const namesTheSuspects = isSubset(suspects, own.nodes) && isSubset([...own.nodes, ...other.nodes], suspects);
  if (!namesTheSuspects || differences.some((difference) => scopeOf(difference) !== scopeOf(first))) return undefined;
  // Weights are often changed together, so one of them stands for all in its rotation.
  const isWeightInSameRotation = ({ path, member, sides }: ValueDifference): boolean =>
    member !== undefined && path === first.path && sides.every(({ value }) => value !== undefined);
  const specific = differences.length === 1 || differences.every(isWeightInSameRotation) ? titlesOf(first, own, other) : [];
  const what = NOUNS.has(first.item) ? `different ${first.item}` : `a different value for "${first.item}"`;
  const general = first.item === 'version' ? [] : [`${clause(own, 'reports', 'report')} ${what} than ${joinNamesShort(other.nodes)}`];
  return [...specific, ...general].find(({ length }) => length <= MAX_TITLE_LENGTH);
}
