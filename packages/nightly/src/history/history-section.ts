import { durationText, periodOf, plural, readableCaseId } from 'aisbf-check/commands';
import { colourLegend, standsFor } from 'aisbf-check/runs';
import { differenceWith, groupBy, sortBy } from 'es-toolkit';
import { html } from 'hono/html';
import { type DatedRun, type FindingEpisode, trackFindingEpisodes } from './episodes.js';
import { type CaseFailureCounts, shareWithConfidenceInterval } from './flakiness.js';
import { findingStateWord, percent } from './history-text.js';
import type { RunChange } from './run-summary.js';

type Markup = ReturnType<typeof html>;
type DatedChange = Omit<RunChange, 'findings'>;

const CHART_WIDTH = 360;
const CHART_HEIGHT = 20;
/** The chart has a slot for each run, and at least this many. Unused slots stay empty on the left, so that the bars stay narrow. */
const MIN_SLOTS = 30;
const CHART_MARGIN = 1;
const TALL_BAR_HEIGHT = CHART_HEIGHT - 2 * CHART_MARGIN;
const SHORT_BAR_HEIGHT = 4;
const BAR_FILL = 0.8;
const MAX_FLAKY_CASES = 10;
const MAX_CHANGES = 50;

const dateAndTime = (isoTime: string): string => isoTime.slice(0, 19).replace('T', ' ');

const timeBetween = (fromIso: string, toIso: string): string => durationText(Date.parse(toIso) - Date.parse(fromIso));

const LEGEND = { fail: 'found', waived: 'found and waived', unknown: 'not found in an incomplete run', pass: 'not found' } as const;

function colourOf({ at, findings, isWhole }: DatedRun, { fingerprint, untestedSince }: FindingEpisode): keyof typeof LEGEND {
  const found =
    findings.find((finding) => finding.fingerprint === fingerprint) ?? findings.find((finding) => standsFor(finding, fingerprint));
  const wasTested = isWhole && (untestedSince === undefined || at < untestedSince);
  if (found === undefined) return wasTested ? 'pass' : 'unknown';
  return found.isWaived ? 'waived' : 'fail';
}

const isFound = (colour: keyof typeof LEGEND): boolean => colour === 'fail' || colour === 'waived';

/** Bars are spaced evenly, not by time, because runs of the same day would overlap. */
function barsOf(episode: FindingEpisode, runs: readonly DatedRun[]): Markup {
  const slotWidth = CHART_WIDTH / Math.max(MIN_SLOTS, runs.length);
  const bars = runs.map((run, index) => {
    const colour = colourOf(run, episode);
    const height = isFound(colour) ? TALL_BAR_HEIGHT : SHORT_BAR_HEIGHT;
    const width = Math.max(1, BAR_FILL * slotWidth);
    const x = CHART_WIDTH - (runs.length - index) * slotWidth;
    const y = CHART_HEIGHT - CHART_MARGIN - height;
    return html`<rect class="${colour}" x="${x.toFixed(2)}" y="${y}" width="${width.toFixed(2)}" height="${height}"><title>${dateAndTime(run.at)} UTC: ${LEGEND[colour]}</title></rect>`;
  });
  const count = runs.filter((run) => isFound(colourOf(run, episode))).length;
  return html`<svg class="bars" viewBox="0 0 ${CHART_WIDTH} ${CHART_HEIGHT}" role="img" aria-label="${episode.title}: found in ${count} of ${runs.length} runs">${bars}</svg>`;
}

/** The problem began at some time between the previous run and the episode's first run. */
function detectionTimeText({ from }: FindingEpisode, runs: readonly DatedRun[]): string {
  const previousRun = runs.findLast(({ at }) => at < from);
  return previousRun === undefined ? '' : `within ${timeBetween(previousRun.at, from)}`;
}

/** A finding dates a change from the last green run, so its period may be longer than that in the history. */
const isSameChange = (a: DatedChange, b: DatedChange): boolean => a.text === b.text && a.since < b.seen && b.since < a.seen;

function changeRow(change: RunChange, { findings }: DatedRun): Markup {
  const related = findings.filter(({ fingerprint }) => change.findings.includes(fingerprint));
  const titles = related.map(({ title }) => html`<p class="dim">related: ${title}</p>`);
  return html`<tr><th scope="row">${change.text}${titles}</th><td>${periodOf(change, { withDate: true })}</td></tr>`;
}

function changesTable(runs: readonly DatedRun[], listedAbove: readonly DatedChange[]): Markup {
  const all = runs
    .toReversed()
    .flatMap((run) => differenceWith(run.changes ?? [], listedAbove, isSameChange).map((change) => changeRow(change, run)));
  if (all.length === 0) return html``;
  const rows = all.slice(0, MAX_CHANGES);
  const noun = listedAbove.length === 0 ? 'change' : 'other change';
  const truncationNote = all.length > MAX_CHANGES ? `, the newest ${MAX_CHANGES}` : '';
  return html`<h3>${plural(all.length, noun)} in the cluster${truncationNote}</h3><div class="scroll" tabindex="0" role="region" aria-label="Changes in the cluster"><table><thead><tr><th scope="col">change</th><th scope="col">when</th></tr></thead><tbody>${rows}</tbody></table></div>`;
}

/** Open errors come first, then open warnings, waived findings and resolved ones. */
function rankOf({ until, isWaived, severity }: FindingEpisode): number {
  if (until !== null) return 3;
  if (isWaived) return 2;
  return severity === 'warning' ? 1 : 0;
}

function rowOf(episodes: readonly FindingEpisode[], runs: readonly DatedRun[]): Markup {
  const [latest] = episodes;
  if (latest === undefined) return html``;
  const latestRunAt = runs.at(-1)?.at ?? '';
  const resolved = latest.until === null ? '' : `after ${timeBetween(latest.from, latest.until)}`;
  const times = episodes.length === 1 ? '' : `, ${plural(episodes.length, 'time')}`;
  return html`<tr><th scope="row">${latest.title}</th><td>${barsOf(latest, runs)}</td><td>${findingStateWord(latest, latestRunAt).toLowerCase()}${times}</td><td>${detectionTimeText(latest, runs)}</td><td>${resolved}</td></tr>`;
}

function flakyTable(cases: readonly CaseFailureCounts[]): Markup {
  if (cases.length === 0) return html``;
  const rows = cases.slice(0, MAX_FLAKY_CASES).map(({ testCase, runs, failures }) => {
    const { share, from, to } = shareWithConfidenceInterval(failures, runs);
    return html`<tr><th scope="row"><code>${readableCaseId(testCase)}</code></th><td>${failures} of ${runs}</td><td>${percent(share)} (${percent(from)} to ${percent(to)})</td></tr>`;
  });
  return html`<h3>${plural(cases.length, 'flaky test')}</h3><div class="scroll" tabindex="0" role="region" aria-label="Flaky tests"><table><thead><tr><th scope="col">test</th><th scope="col">failed runs</th><th scope="col">rate (95% interval)</th></tr></thead><tbody>${rows}</tbody></table></div>`;
}

/**
 * Renders a cluster's recent history as a section of the HTML report: a row for each finding, with a bar for each run.
 *
 * @param runs the runs of the last `days` days, in chronological order
 * @param listedAbove the changes that the page lists with its findings
 */
export async function historySection(
  runs: readonly DatedRun[],
  flaky: readonly CaseFailureCounts[],
  days: number,
  listedAbove: readonly DatedChange[] = [],
): Promise<string> {
  const byFinding = groupBy(sortBy(trackFindingEpisodes(runs), [rankOf]), ({ fingerprint }) => fingerprint);
  const rows = Object.values(byFinding).map((episodes) => rowOf(episodes, runs));
  const table = html`<div class="scroll" tabindex="0" role="region" aria-label="Findings of the last ${days} days"><table><thead><tr><th scope="col">finding</th><th scope="col">runs</th><th scope="col">state</th><th scope="col">detected</th><th scope="col">resolved</th></tr></thead><tbody>${rows}</tbody></table></div>${colourLegend(LEGEND)}`;
  const section =
    await html`<h2>Last ${days} days: ${plural(runs.length, 'run')}</h2>${rows.length === 0 ? html`<p>no findings</p>` : table}${changesTable(runs, listedAbove)}${flakyTable(flaky)}`;
  return section.toString();
}
