import { periodOf, plural, readableCaseId } from 'aisbf-check/commands';
import { groupBy } from 'es-toolkit';
import { html } from 'hono/html';
import { DAY_MS } from './days.js';
import { type DatedRun, type Episode, episodesOf } from './episodes.js';
import { type CaseRecord, shareOf } from './flakiness.js';
import { stateOf } from './history-text.js';

type Markup = ReturnType<typeof html>;

const HOUR_MS = 60 * 60 * 1_000;
const WIDTH = 360;
const HEIGHT = 20;
const MAX_CASES = 10;

const MAX_CHANGES = 50;

const percent = (share: number): string => `${Math.round(100 * share)} %`;

/** `3 days`, `5 hours`: in the largest unit that fits. */
export function spanText(fromIso: string, toIso: string): string {
  const hours = Math.max(1, Math.round((Date.parse(toIso) - Date.parse(fromIso)) / HOUR_MS));
  return hours < 24 ? plural(hours, 'hour') : plural(Math.round(hours / 24), 'day');
}

/** A bar for each run with the finding, over all days. */
function barsOf(fingerprint: string, title: string, runs: readonly DatedRun[], from: number, days: number): Markup {
  const width = WIDTH / days;
  const bars = runs.map(({ at, findings }) => {
    const found = findings.find((finding) => finding.fingerprint === fingerprint);
    const [kind, words] =
      found === undefined
        ? (['pass', 'not found'] as const)
        : found.isWaived
          ? (['unknown', 'waived'] as const)
          : (['fail', 'found'] as const);
    const height = found === undefined ? 4 : HEIGHT - 2;
    const x = Math.max(0, (Date.parse(at) - from) / DAY_MS) * width;
    return html`<rect class="${kind}" x="${x.toFixed(1)}" y="${HEIGHT - 1 - height}" width="${Math.max(2, width - 2).toFixed(1)}" height="${height}"><title>${at.slice(0, 10)}: ${words}</title></rect>`;
  });
  const count = runs.filter(({ findings }) => findings.some((finding) => finding.fingerprint === fingerprint)).length;
  return html`<svg class="bars" viewBox="0 0 ${WIDTH} ${HEIGHT}" role="img" aria-label="${title}: found in ${count} of ${runs.length} runs">${bars}</svg>`;
}

/** The longest time that the failure can have been there before a run found it. */
function detectedIn({ from }: Episode, runs: readonly DatedRun[]): string {
  const before = runs.findLast(({ at }) => at < from);
  return before === undefined ? '' : `within ${spanText(before.at, from)}`;
}

/** What changed about its suspects when the finding began. */
function changesAtStart({ from, fingerprint }: Episode, runs: readonly DatedRun[]): readonly Markup[] {
  const changes = runs.find(({ at }) => at === from)?.changes ?? [];
  return changes.filter(({ findings }) => findings.includes(fingerprint)).map(({ text }) => html`<div>${from.slice(0, 10)}: ${text}</div>`);
}

/** All changes, newest first: repairs too, and those that broke nothing. */
function changesTable(runs: readonly DatedRun[]): Markup {
  const all = runs.toReversed().flatMap(({ changes = [] }) => changes);
  if (all.length === 0) return html``;
  const rows = all.slice(0, MAX_CHANGES).map((change) => html`<tr><th scope="row">${change.text}</th><td>${periodOf(change)}</td></tr>`);
  const cut = all.length > MAX_CHANGES ? `, the newest ${MAX_CHANGES}` : '';
  return html`<h3>${plural(all.length, 'change')} in the cluster${cut}</h3><div class="scroll" tabindex="0" role="region" aria-label="Changes in the cluster"><table><thead><tr><th scope="col">change</th><th scope="col">when</th></tr></thead><tbody>${rows}</tbody></table></div>`;
}

function rowOf(episodes: readonly Episode[], runs: readonly DatedRun[], from: number, days: number): Markup {
  const [latest] = episodes;
  if (latest === undefined) return html``;
  const last = runs.at(-1)?.at ?? '';
  const resolved = latest.until === null ? '' : `after ${spanText(latest.from, latest.until)}`;
  const times = episodes.length === 1 ? '' : `, ${plural(episodes.length, 'time')}`;
  return html`<tr><th scope="row">${latest.title}</th><td>${barsOf(latest.fingerprint, latest.title, runs, from, days)}</td><td>${changesAtStart(latest, runs)}</td><td>${stateOf(latest, last).toLowerCase()}${times}</td><td>${detectedIn(latest, runs)}</td><td>${resolved}</td></tr>`;
}

function flakyTable(cases: readonly CaseRecord[]): Markup {
  if (cases.length === 0) return html``;
  const rows = cases.slice(0, MAX_CASES).map(({ testCase, runs, failures }) => {
    const { share, from, to } = shareOf(failures, runs);
    return html`<tr><th scope="row"><code>${readableCaseId(testCase)}</code></th><td>${failures} of ${runs}</td><td>${percent(share)} (${percent(from)} to ${percent(to)})</td></tr>`;
  });
  return html`<h3>${plural(cases.length, 'flaky test case')}</h3><div class="scroll" tabindex="0" role="region" aria-label="Flaky test cases"><table><thead><tr><th scope="col">test case</th><th scope="col">failed runs</th><th scope="col">rate (95 % interval)</th></tr></thead><tbody>${rows}</tbody></table></div>`;
}

/**
 * The last days of a cluster as a section of its report: a row for each finding, with a bar for each run.
 *
 * @param runs in the order of their time, without those before the first day
 * @param now the end of the last day
 */
export async function historySection(runs: readonly DatedRun[], flaky: readonly CaseRecord[], now: Date, days: number): Promise<string> {
  // The last day has its place too.
  const from = now.getTime() - (days - 1) * DAY_MS;
  const rows = Object.values(groupBy(episodesOf(runs), ({ fingerprint }) => fingerprint)).map((episodes) =>
    rowOf(episodes, runs, from, days),
  );
  const table = html`<div class="scroll" tabindex="0" role="region" aria-label="Findings of the last ${days} days"><table><thead><tr><th scope="col">finding</th><th scope="col">last ${days} days, a bar for each run</th><th scope="col">changed when it began</th><th scope="col">state</th><th scope="col">detected</th><th scope="col">resolved</th></tr></thead><tbody>${rows}</tbody></table></div>`;
  const section =
    await html`<h2>Last ${days} days: ${plural(runs.length, 'run')}</h2>${rows.length === 0 ? html`<p>no findings</p>` : table}${changesTable(runs)}${flakyTable(flaky)}`;
  return section.toString();
}
