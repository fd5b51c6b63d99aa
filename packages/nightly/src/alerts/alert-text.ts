import { plural, runnable } from 'aisbf-check/commands';
import type { Alert, AlertKind } from './alert-schema.js';
import { shorten } from './channels/shorten.js';

const TITLE_PREFIXES: Readonly<Record<AlertKind, string>> = {
  new: 'New',
  worse: 'More severe',
  spreading: 'Spreading',
  reminder: 'Still open',
  resolved: 'Resolved',
  untested: 'No longer tested',
};

const toMinute = (isoTime: string): string => isoTime.slice(0, 16).replace('T', ' ');

export const titlePrefixOf = ({ kind, reopened }: Alert): string => (reopened ? 'Reopened' : TITLE_PREFIXES[kind]);

export const subjectOf = ({ title, removed }: Alert): string =>
  removed === undefined ? title : `${title} (removed: ${removed.join(', ')})`;

export const alertTitle = (alert: Alert): string => `${titlePrefixOf(alert)} in ${alert.cluster}: ${subjectOf(alert)}`;

const MAX_SPECS = 3;
const MAX_SPEC_LINE_LENGTH = 500;

function specLines(specs: Alert['specs'] = []): readonly string[] {
  const lines = specs.map(({ name, file, line, reason }) => shorten(`Spec "${name}" (${file}:${line}): ${reason}`, MAX_SPEC_LINE_LENGTH));
  return limitLines(lines, MAX_SPECS, (rest) => `The report has ${plural(rest, 'more failure')}.`);
}

const limitLines = (lines: readonly string[], max: number, describeRest: (count: number) => string): readonly string[] =>
  lines.length <= max ? lines : [...lines.slice(0, max), describeRest(lines.length - max)];

const MAX_PROBLEMS = 5;

const problemLines = (problems: Alert['problems'] = []): readonly string[] =>
  limitLines(problems, MAX_PROBLEMS, (rest) => `The log has ${plural(rest, 'more problem')}.`);

export const nextLines = ({ next }: Alert): readonly string[] => (next ? [runnable(`Next: ${next}`)] : []);

export function alertDetailLines(alert: Alert): readonly string[] {
  const { severity, since, runs, specs, clusters = [], changed = [], problems, firstCheck } = alert;
  return [
    `Severity: ${severity}. Seen in ${plural(runs, 'run')} since ${toMinute(since)} UTC.`,
    ...(clusters.length === 0 ? [] : [`Clusters: ${clusters.join(', ')}`]),
    ...specLines(specs),
    ...(changed.length === 0 ? [] : [`Changed ${changed.join('; ')}`]),
    ...problemLines(problems),
    ...(firstCheck === undefined ? [] : [runnable(`First check: ${firstCheck}`)]),
    ...nextLines(alert),
  ];
}

/** What a person reads in a chat or a mail. */
export interface Message {
  readonly title: string;
  readonly lines: readonly string[];
}

export const messageOfAlert = (alert: Alert): Message => ({ title: alertTitle(alert), lines: alertDetailLines(alert) });
