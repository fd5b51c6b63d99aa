import { uniq } from 'es-toolkit';
import { html } from 'hono/html';
import type { RunView } from '../../judge/run-view.js';
import { plural } from '../../model/plural.js';
import { durationText } from '../duration-text.js';
import { type Span, type TimelineRow, timelineOf } from '../timeline-data.js';
import { MARKS } from '../words.js';
import { worstFirst } from '../worst-first.js';
import { colourLegend } from './legend.js';
import { EMPTY_MARKUP, type Markup } from './markup.js';

/** The width of the bar area in SVG units. Bars are stretched to the page, but text is not, so that it stays legible on a phone. */
const VIEW_BOX_WIDTH = 1_000;
const ROW_HEIGHT_PX = 36;
const BAR_HEIGHT_PX = 12;
/** Even the fastest request gets a visible bar. The width is in SVG units. */
const MIN_BAR_WIDTH = 3;
const ROW_NAME_BASELINE_PX = 15;
const AXIS_HEIGHT_PX = 24;
const AXIS_LABEL_BASELINE_PX = 16;
/** Only bars of failed requests get a tooltip, up to this many in a row. All other bars are merged into one path per colour, to keep the page small. */
const MAX_TOOLTIPS_PER_ROW = 40;

const STATE_LABELS: Readonly<Record<Span['state'], string>> = {
  fail: `${MARKS.fail} a test failed on this request`,
  unknown: "no response, HTTP 5xx or a provider's error",
  pass: 'any other response',
};

const barTopOf = (rowIndex: number): number => (rowIndex + 1) * ROW_HEIGHT_PX - BAR_HEIGHT_PX - 3;

const percentOf = (x: number): string => `${((100 * x) / VIEW_BOX_WIDTH).toFixed(1)}%`;

const failedSpansOf = ({ spans }: TimelineRow): readonly Span[] => spans.filter(({ state }) => state === 'fail');

const tooltipOf = ({ key, fromMs, toMs, failedTest }: Span): string =>
  `${failedTest === undefined ? '' : `${MARKS.fail} ${failedTest}\n`}${key}: ${durationText(toMs - fromMs)}`;

function tickIntervalMs(totalMs: number): number {
  const steps = [100, 250, 500, 1_000, 2_500, 5_000, 10_000, 30_000, 60_000, 300_000];
  return steps.find((step) => totalMs / step <= 5) ?? 600_000;
}

function renderBars({ spans }: TimelineRow, rowIndex: number, xOf: (ms: number) => number): Markup {
  const top = barTopOf(rowIndex);
  const widthOf = ({ fromMs, toMs }: Span): string => Math.max(MIN_BAR_WIDTH, xOf(toMs) - xOf(fromMs)).toFixed(1);
  const shape = (span: Span): string => `M${xOf(span.fromMs).toFixed(1)} ${top}h${widthOf(span)}v${BAR_HEIGHT_PX}h-${widthOf(span)}z`;
  const notPassed = spans.filter(({ state }) => state !== 'pass');
  const tooltipSpans = worstFirst(notPassed, ({ state }) => [state])
    .slice(0, MAX_TOOLTIPS_PER_ROW)
    .toReversed();
  const hasTooltip = new Set(tooltipSpans);
  const barsWithTooltip = tooltipSpans.map(
    (span) => html`<path class="${span.state}" d="${shape(span)}"><title>${tooltipOf(span)}</title></path>`,
  );
  const mergedBars = (['pass', 'unknown', 'fail'] as const).map((state) => {
    const shapes = spans.filter((span) => span.state === state && !hasTooltip.has(span)).map(shape);
    return shapes.length === 0 ? EMPTY_MARKUP : html`<path class="${state}" fill-opacity="0.6" d="${shapes.join('')}"/>`;
  });
  return html`${mergedBars}${barsWithTooltip}`;
}

/** The crosses and the count show the failures to a reader who cannot tell the colours apart. */
function renderLabels(row: TimelineRow, rowIndex: number, xOf: (ms: number) => number): Markup {
  const failed = failedSpansOf(row);
  const count = failed.length === 0 ? '' : `: tests failed on ${plural(failed.length, 'request')}`;
  const positions = uniq(failed.map(({ fromMs, toMs }) => percentOf(xOf((fromMs + toMs) / 2) + MIN_BAR_WIDTH / 2)));
  const crosses = positions.map((x) => html`<text class="cross" x="${x}" y="${barTopOf(rowIndex) + BAR_HEIGHT_PX}">${MARKS.fail}</text>`);
  return html`<text x="4" y="${rowIndex * ROW_HEIGHT_PX + ROW_NAME_BASELINE_PX}">${row.place}${count}</text>${crosses}`;
}

export function timelinePicture(view: RunView): Markup {
  const rows = worstFirst(timelineOf(view), ({ spans }) => spans.map(({ state }) => state));
  // `Math.max(...)` would exceed the limit on arguments in a large run.
  const totalMs = rows.flatMap(({ spans }) => spans).reduce((latest, { toMs }) => Math.max(latest, toMs), 1);
  if (rows.length === 0) return EMPTY_MARKUP;
  const xOf = (ms: number): number => (ms / totalMs) * (VIEW_BOX_WIDTH - MIN_BAR_WIDTH);
  const height = rows.length * ROW_HEIGHT_PX;
  const tickMs = tickIntervalMs(totalMs);
  const ticks = Array.from({ length: Math.floor(totalMs / tickMs) + 1 }, (_, nth) => nth * tickMs);
  const tickMarks = ticks.map((ms) => {
    const x = percentOf(xOf(ms));
    return html`<line x1="${x}" x2="${x}" y1="0" y2="${height}"/><text x="${x}" y="${height + AXIS_LABEL_BASELINE_PX}" text-anchor="${ms === 0 ? 'start' : 'end'}">${ms / 1_000} s</text>`;
  });
  const labels = rows.map((row, index) => renderLabels(row, index, xOf));
  const failedPlaces = rows.filter((row) => failedSpansOf(row).length > 0).map(({ place }) => place);
  const failures = failedPlaces.length === 0 ? '' : `. Tests failed on requests to ${failedPlaces.join(', ')}`;
  const bars = html`<svg viewBox="0 0 ${VIEW_BOX_WIDTH} ${height}" height="${height}" preserveAspectRatio="none">${rows.map((row, index) => renderBars(row, index, xOf))}</svg>`;
  const chart = html`<svg class="timeline" height="${height + AXIS_HEIGHT_PX}" role="img" aria-label="Requests over ${durationText(totalMs)}, a row for each node, store and provider${failures}">${tickMarks}${bars}${labels}</svg>`;
  return html`<h2>Timeline</h2>${chart}${colourLegend(STATE_LABELS)}<p class="dim">Each bar is one request. Hover over a red or amber bar to see its request, and the test that failed on it.</p>`;
}
