import { html } from 'hono/html';
import type { RunView } from '../../judge/run-view.js';
import { durationText } from '../duration-text.js';
import { type Span, type TimelineRow, timelineOf } from '../timeline-data.js';
import { worstFirst } from '../worst-first.js';
import { colourLegend } from './legend.js';
import { type Markup, NOTHING } from './markup.js';

/** Bars are drawn in so many units, and stretched to the page. Text is not, so that it stays legible on a phone. */
const WIDTH = 1_000;
/** Pixels: a row is its name, and its bars below. */
const ROW = 32;
const BAR = 12;
/** Spans with words of their own; all others of a row are one shape, so that a page over a hundred nodes stays small. */
const MAX_NAMED = 40;

const MEANINGS: Readonly<Record<Span['state'], string>> = { pass: 'response', unknown: 'server error (HTTP 5xx)', fail: 'no response' };

/** Milliseconds between marks, so that there are at most five. */
function tickOf(totalMs: number): number {
  const steps = [100, 250, 500, 1_000, 2_500, 5_000, 10_000, 30_000, 60_000, 300_000];
  return steps.find((step) => totalMs / step <= 5) ?? 600_000;
}

function rowOf({ spans }: TimelineRow, at: number, xOf: (ms: number) => number): Markup {
  const top = (at + 1) * ROW - BAR - 1;
  const widthOf = ({ fromMs, toMs }: Span): string => Math.max(3, xOf(toMs) - xOf(fromMs)).toFixed(1);
  const shape = (span: Span): string => `M${xOf(span.fromMs).toFixed(1)} ${top}h${widthOf(span)}v${BAR}h-${widthOf(span)}z`;
  const troubled = spans.filter(({ state }) => state !== 'pass').slice(0, MAX_NAMED);
  const isNamed = new Set(troubled);
  const named = troubled.map(
    (span) =>
      html`<path class="${span.state}" d="${shape(span)}"><title>${span.key}: ${durationText(span.toMs - span.fromMs)}</title></path>`,
  );
  const others = (['pass', 'unknown', 'fail'] as const).map((state) => {
    const shapes = spans.filter((span) => span.state === state && !isNamed.has(span)).map(shape);
    return shapes.length === 0 ? NOTHING : html`<path class="${state}" fill-opacity="0.6" d="${shapes.join('')}"/>`;
  });
  return html`${others}${named}`;
}

/** When each node, store and provider was sent something, and how long it took to respond. */
export function timelinePicture(view: RunView): Markup {
  const rows = worstFirst(timelineOf(view), ({ spans }) => spans.map(({ state }) => state));
  // No list of arguments is as long as a large run.
  const totalMs = rows.flatMap(({ spans }) => spans).reduce((latest, { toMs }) => Math.max(latest, toMs), 1);
  if (rows.length === 0) return NOTHING;
  const xOf = (ms: number): number => (ms / totalMs) * (WIDTH - 3);
  const height = rows.length * ROW;
  const tick = tickOf(totalMs);
  const ticks = Array.from({ length: Math.floor(totalMs / tick) + 1 }, (_, nth) => nth * tick);
  const marks = ticks.map((ms) => {
    const x = `${((100 * xOf(ms)) / WIDTH).toFixed(1)}%`;
    return html`<line x1="${x}" x2="${x}" y1="0" y2="${height}"/><text x="${x}" y="${height + 16}" text-anchor="${ms === 0 ? 'start' : 'end'}">${ms / 1_000} s</text>`;
  });
  const names = rows.map(({ place }, at) => html`<text x="4" y="${at * ROW + 15}">${place}</text>`);
  const bars = html`<svg viewBox="0 0 ${WIDTH} ${height}" height="${height}" preserveAspectRatio="none">${rows.map((row, at) => rowOf(row, at, xOf))}</svg>`;
  return html`<h2>Timeline</h2><svg class="timeline" height="${height + 24}" role="img" aria-label="Requests over ${durationText(totalMs)}, a row for each node, store and provider">${marks}${names}${bars}</svg>${colourLegend(MEANINGS)}<p class="dim">Each bar is one request. Its colour shows how the request ended, not whether a test case passed. Hover over a red or amber bar to see its request.</p>`;
}
