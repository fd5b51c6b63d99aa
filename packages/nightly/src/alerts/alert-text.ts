import { plural, runnable } from 'aisbf-check/commands';
import type { Alert, AlertKind } from './alert-schema.js';

const TITLE_PREFIXES: Readonly<Record<AlertKind, string>> = {
  new: 'New',
  worse: 'More severe',
  spreading: 'Spreading',
  reminder: 'Still there',
  resolved: 'Resolved',
  untested: 'No longer tested',
};

const toMinute = (isoTime: string): string => isoTime.slice(0, 16).replace('T', ' ');

export const alertTitle = ({ kind, cluster, title }: Alert): string => `${TITLE_PREFIXES[kind]} in ${cluster}: ${title}`;

export function alertDetailLines({ severity, since, runs, clusters = [], changed = [], firstCheck, next }: Alert): readonly string[] {
  return [
    `${severity}, since ${toMinute(since)} UTC, in ${plural(runs, 'run')}`,
    ...(clusters.length === 0 ? [] : [`Clusters: ${clusters.join(', ')}`]),
    ...(changed.length === 0 ? [] : [`Changed ${changed.join('; ')}`]),
    ...(firstCheck === undefined ? [] : [runnable(`First check: ${firstCheck}`)]),
    ...(next === undefined ? [] : [runnable(`Next: ${next}`)]),
  ];
}
