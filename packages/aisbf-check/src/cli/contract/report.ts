import type { Release } from 'fake-aisbf/conformance';
import { type Departure, type Gap, type Likeness, type Sight, tellingApart, userUnknown } from 'fake-aisbf/conformance';
import { releasesWith } from 'fake-aisbf/releases';
import { plural } from '../../model/plural.js';
import { oneLine } from '../../report/one-line.js';
import { type Style, styleOf } from '../../report/style.js';
import { wrap } from '../../report/wrap.js';

export interface VerifyResult {
  readonly url: string;
  readonly releases: readonly Release[];
  /** Every release, the best match first. */
  readonly ranking: readonly Likeness[];
  /** The releases that match best, all equally well. Empty if the node matches no release. */
  readonly bestMatches: readonly Likeness[];
  readonly observations: readonly Sight[];
}

const joinWithAnd = (words: readonly string[]): string =>
  words.length < 2 ? words.join('') : `${words.slice(0, -1).join(', ')} and ${words.at(-1)}`;
const namesOf = (matches: readonly Likeness[]): string => joinWithAnd(matches.map(({ name }) => name));

const MAX_LISTED_BEHAVIOURS = 6;

function headline({ url, ranking: [best], bestMatches }: VerifyResult): string {
  if (best === undefined || best.of === 0) return `${url} matches no known release: it showed nothing to compare`;
  if (bestMatches.length === 0)
    return `${url} matches no known release: the nearest is AISBF ${best.name}, with ${best.same} of ${plural(best.of, 'behaviour')}`;
  return `${url} behaves like AISBF ${namesOf(bestMatches)}${bestMatches.length > 1 ? ' alike' : ''}: ${best.same} of ${best.of} behaviours`;
}

/** Names the behaviours that would distinguish equally good matches, or those that distinguish the best match from the next one. */
function distinctionNotes({ releases, ranking, bestMatches, observations }: VerifyResult): readonly string[] {
  const [best] = bestMatches;
  if (best === undefined) return [];
  const describeBehaviours = (ids: readonly string[]): string => {
    const titles = observations.filter(({ id }) => ids.includes(id)).map(({ title }) => title);
    return titles.length > MAX_LISTED_BEHAVIOURS ? plural(titles.length, 'behaviour') : titles.join('; ');
  };
  const releaseOf = (name: string): Release | undefined => releases.find((one) => one.name === name);
  const [bestRelease, tiedRelease] = [releaseOf(best.name), releaseOf(bestMatches[1]?.name ?? '')];
  if (bestRelease !== undefined && tiedRelease !== undefined)
    return [`only this would tell them apart: ${describeBehaviours(tellingApart(bestRelease, tiedRelease))}`];
  const runnerUp = ranking.find(({ facts }) => facts > best.facts);
  if (runnerUp === undefined || best.departures.length > 0) return [];
  const differencesOf = ({ departures }: Likeness): string => describeBehaviours(departures.map(({ id }) => id));
  const runnersUp = ranking.filter((match) => differencesOf(match) === differencesOf(runnerUp));
  return [`distinguished from ${namesOf(runnersUp)} by: ${differencesOf(runnerUp)}`];
}

function hints({ releases, bestMatches, observations }: VerifyResult): readonly string[] {
  const notes: string[] = [];
  const version = observations.find(({ id }) => id === 'version')?.seen;
  if (bestMatches.length > 0 && version !== undefined && releases.every(({ behaviours }) => behaviours['version'] !== version))
    notes.push(`it reports a version that is none of ${joinWithAnd(releases.map(({ name }) => name))}`);
  if (userUnknown(observations))
    notes.push(
      `it treats the token of --user-token like a made-up one: either that token is wrong, or the node does not see the database that it is in (${joinWithAnd(releasesWith('mysql-unusable'))} cannot open MySQL)`,
    );
  if (bestMatches.some(({ name }) => name.endsWith('-repaired')))
    notes.push('-repaired: the release with its MySQL connection repaired (aisbf-check explain released-nodes)');
  return notes;
}

const GAP_REASONS: Readonly<Record<Gap, string>> = {
  'needs-user': 'because no user was given (--user-token and --username)',
  'none-here': 'because the node has nothing to show it on',
  limited: 'because it rate-limits clients (429); try again in an hour',
  'no-answer': 'because it did not respond',
  'given-up': 'because it stopped responding',
  unsteady: 'because its responses vary: several nodes are behind this address; please probe each by its own address',
};

const GAPS_WITH_DETAILS: ReadonlySet<string> = new Set<Gap>(['no-answer', 'unsteady']);

function unobservedLines(observations: readonly Sight[]): readonly string[] {
  return Object.entries(GAP_REASONS).flatMap(([gap, reason]) => {
    const unobserved = observations.filter((observation) => observation.gap === gap);
    if (unobserved.length === 0) return [];
    return [
      '',
      `? ${unobserved.length} not seen ${reason}:`,
      ...unobserved.map(({ title, why }) => {
        const detail = GAPS_WITH_DETAILS.has(gap) && why !== undefined ? `: ${oneLine(why)}` : '';
        return `    ${title}${detail}`;
      }),
    ];
  });
}

const MIN_LABEL_WIDTH = 8;

const differenceLines = (style: Style, name: string, { title, citation, expected, seen }: Departure): readonly string[] => [
  '',
  style.red(`✗ ${title}`) + style.dim(`  docs/internals/aisbf ${citation}`),
  `    ${`${name}:`.padEnd(MIN_LABEL_WIDTH)} ${expected}`,
  `    ${'here:'.padEnd(Math.max(MIN_LABEL_WIDTH, `${name}:`.length))} ${oneLine(seen)}`,
];

export function verifyReport(
  result: VerifyResult,
  { color, width = 120 }: { readonly color: boolean; readonly width: number | undefined },
): string {
  const style = styleOf(color);
  const [best] = result.ranking;
  const lines = [style.bold(headline(result))];
  for (const note of [...distinctionNotes(result), ...hints(result)]) lines.push(style.dim(`  ${wrap(note, width, 2)}`));
  const matchesNoRelease = result.bestMatches.length === 0;
  const differences = best?.departures ?? [];
  if (matchesNoRelease && differences.length > 0) {
    const cutNote = differences.length > MAX_LISTED_BEHAVIOURS ? `, the first ${MAX_LISTED_BEHAVIOURS} of them` : '';
    lines.push('', `it differs in ${plural(differences.length, 'behaviour')}${cutNote}:`);
  }
  const listedDifferences = matchesNoRelease ? differences.slice(0, MAX_LISTED_BEHAVIOURS) : differences;
  for (const difference of listedDifferences) lines.push(...differenceLines(style, best?.name ?? '', difference));
  lines.push(...unobservedLines(result.observations));
  return `${lines.join('\n')}\n`;
}
