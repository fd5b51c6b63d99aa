import { maxBy } from 'es-toolkit';
import type { RunView } from '../judge/run-view.js';
import type { Observation, Waited } from '../model/observation.js';
import type { Document } from './document.js';
import { headlineOf } from './headline.js';
import type { Reporter } from './reporter.js';
import { terminalText } from './terminal-text.js';
import { type Timing, timingOf } from './timing-of.js';

const MAX_LISTED_PROBES = 12;
const TIME_COLUMN_WIDTH = 8;

const seconds = (ms: number): string => `${(ms / 1000).toFixed(1)} s`.padStart(TIME_COLUMN_WIDTH);

const isUnanswered = ({ outcome }: Observation): boolean => outcome.kind === 'unanswered';

const nameOf = ({ question }: Observation): string => question.key.replace(/ #[0-9a-f]+\b.*$/, '');

const WAIT_REASONS = [
  ['phaseMs', 'for earlier phases'],
  ['lockMs', 'for conflicting probes'],
  ['limitMs', 'for a concurrency limit'],
] as const satisfies readonly (readonly [keyof Waited, string])[];

function longestWaitText({ waited }: Observation): string {
  if (waited === undefined) return '';
  const longest = maxBy(WAIT_REASONS, ([field]) => waited[field]);
  if (longest === undefined) return '';
  const [field, reason] = longest;
  return `waited ${(waited[field] / 1000).toFixed(1)} s ${reason}`;
}

const breakdownOf = ({ criticalPathMs, unansweredMs, pausesMs, betweenMs }: Timing) => [
  { ms: criticalPathMs - unansweredMs - pausesMs, label: 'waiting for responses' },
  { ms: unansweredMs, label: 'waiting for probes that got no response' },
  { ms: pausesMs, label: 'declared waits before a probe' },
  { ms: betweenMs, label: 'between probes, on this machine' },
];

function probeLine(observation: Observation): string {
  const notes = [isUnanswered(observation) ? 'no response' : '', longestWaitText(observation)].filter((note) => note !== '');
  const note = notes.length === 0 ? '' : `  (${notes.join('; ')})`;
  return `${seconds(observation.durationMs)}  at ${(observation.atMs / 1000).toFixed(1)} s  ${nameOf(observation)}${note}`;
}

export function renderTiming({ record }: RunView, document: Document): string {
  const { path, ...timing } = timingOf(record);
  const title = document.findings[0]?.title ?? headlineOf(document)?.text ?? '';
  const slowestSteps = new Set(path.toSorted((a, b) => b.observation.durationMs - a.observation.durationMs).slice(0, MAX_LISTED_PROBES));
  const nonZeroTimes = breakdownOf(timing).filter(({ ms }) => ms !== 0);
  const cpuMs = record.ended?.observer?.cpuMs;
  return [
    `${seconds(timing.durationMs)}  ${document.cluster}: ${title}`,
    ...nonZeroTimes.map(({ ms, label }) => `${seconds(ms)}  ${label}`),
    ...(cpuMs === undefined ? [] : [`${seconds(cpuMs)}  processor time of aisbf-check`]),
    '',
    `The critical path has ${path.length} probes, each sent after the one before it ended. The longest, in order:`,
    ...path.filter((step) => slowestSteps.has(step)).map(({ observation }) => probeLine(observation)),
    '',
  ].join('\n');
}

export const timingReporter = {
  id: 'timing',
  title: 'timing',
  writesTo: 'stderr',
  render: ({ view, document }) => terminalText(renderTiming(view, document)),
} satisfies Reporter;
