import { omit, uniqBy } from 'es-toolkit';
import { closest } from 'fastest-levenshtein';
import { terminalText } from '../report/terminal-text.js';
import { type RunChecksOptions, type Subject, selectionOf, subjectOf } from '../run/run-checks.js';
import type { Selection } from '../runner/plan.js';
import { type CheckObject, SUITE_OPTION_RULES, type SuiteOptions, sharesRun } from './options.js';
import { validateOptions } from './validate-options.js';

export interface SuitePlan {
  readonly subject: Subject;
  readonly runOptions: RunChecksOptions;
  readonly filters: Selection;
  /** Whether all files of the suite share the run. A shared run probes everything, whatever the filters are. */
  readonly isShared: boolean;
}

export function findByIdOrThrow<T extends { readonly id: string }>(kind: string, id: string, items: readonly T[]): T {
  const found = items.find((item) => item.id === id);
  if (found !== undefined) return found;
  const ids = items.map((item) => item.id);
  const advice = ids.length === 0 ? 'add it to the cluster file' : `correct the name (the nearest is "${closest(id, ids)}")`;
  throw new Error(`Failed to select the ${kind} "${id}": there is no such ${kind}. Please ${advice}.`);
}

const printWarning = (text: string): void => void process.stderr.write(terminalText(`Warning: ${text}\n`));

export async function planSuite(options: SuiteOptions<string>): Promise<SuitePlan> {
  validateOptions('define the tests', options, SUITE_OPTION_RULES);
  const isShared = sharesRun(options);
  const baseOptions = { onWarning: printWarning, ...omit(options, ['checks', 'names', 'run', 'onRerun']) };
  const checkObjects = options.checks?.filter((check) => typeof check !== 'string');
  const hasCheckNames = checkObjects?.length !== options.checks?.length;
  // Checks that are given by name must be looked up among all checks, including the custom ones on disk.
  const needsAllChecks = isShared || hasCheckNames;
  const { cluster, checks } = await subjectOf(needsAllChecks ? baseOptions : { ...baseOptions, checks: checkObjects });
  const selectedChecks = options.checks?.map(
    (check): CheckObject => (typeof check === 'string' ? findByIdOrThrow('check', check, checks) : check),
  );
  for (const id of options.nodes ?? []) findByIdOrThrow('node', id, cluster.nodes);
  for (const id of options.routes ?? []) findByIdOrThrow('route', id, cluster.routes);
  for (const id of options.identities ?? []) findByIdOrThrow('identity', id, cluster.identities);
  // A check that is passed as an object replaces a known check with the same id.
  const withReplacements = checks.map((check) => checkObjects?.find(({ id }) => id === check.id) ?? check);
  const allChecks = [...withReplacements, ...(checkObjects ?? [])];
  const checksToRun = isShared ? allChecks : (selectedChecks ?? allChecks);
  const subject = await subjectOf({ cluster, checks: uniqBy(checksToRun, ({ id }) => id) });
  const probeOptions = isShared ? omit(baseOptions, ['nodes', 'routes', 'identities']) : baseOptions;
  const runOptions = { ...probeOptions, ...subject };
  const checkFilter = selectedChecks === undefined ? {} : { check: selectedChecks.map(({ id }) => id) };
  const filters = { ...selectionOf(baseOptions), ...checkFilter };
  return { subject, runOptions, filters, isShared };
}
