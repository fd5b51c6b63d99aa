import { omit, uniqBy } from 'es-toolkit';
import { closest } from 'fastest-levenshtein';
import type { Selection } from '../../probe/plan.js';
import { type RunChecksOptions, type Subject, selectionOf, subjectOf } from '../run-checks.js';
import { type CheckObject, type SuiteOptions, sharesRun, validateChoices } from './options.js';

/** What one call of `clusterTests` runs, and which of its test cases become tests. */
export interface SuitePlan {
  readonly subject: Subject;
  readonly runOptions: RunChecksOptions;
  /** The filters that select which test cases become tests. */
  readonly shown: Selection;
  /** Whether all files of the suite share the run. A shared run probes everything, whatever the filters are. */
  readonly isShared: boolean;
}

/** Returns the item with this id. If there is none, it throws an error that suggests the most similar id. */
export function findByIdOrThrow<T extends { readonly id: string }>(kind: string, id: string, known: readonly T[]): T {
  const found = known.find((item) => item.id === id);
  if (found !== undefined) return found;
  const ids = known.map((item) => item.id);
  const advice = ids.length === 0 ? 'add it to the cluster file' : `correct the name: the nearest is '${closest(id, ids)}'`;
  throw new Error(`Failed to select the ${kind} '${id}': there is no such ${kind}. Please ${advice}.`);
}

/** Resolves the options of `clusterTests` into a plan. It sends nothing, and throws if a filter names something that does not exist. */
export async function planSuite(options: SuiteOptions<string>): Promise<SuitePlan> {
  validateChoices(options);
  const isShared = sharesRun(options);
  const baseOptions = omit(options, ['checks', 'names', 'run', 'onRerun']);
  const checkObjects = options.checks?.filter((check) => typeof check !== 'string');
  const needsAllChecks = isShared || checkObjects?.length !== options.checks?.length;
  const { cluster, checks: knownChecks } = await subjectOf(needsAllChecks ? baseOptions : { ...baseOptions, checks: checkObjects });
  const selected = options.checks?.map(
    (check): CheckObject => (typeof check === 'string' ? findByIdOrThrow('check', check, knownChecks) : check),
  );
  if (needsAllChecks || options.run !== undefined) {
    for (const id of options.nodes ?? []) findByIdOrThrow('node', id, cluster.nodes);
    for (const id of options.routes ?? []) findByIdOrThrow('route', id, cluster.routes);
    for (const id of options.identities ?? []) findByIdOrThrow('identity', id, cluster.identities);
  }
  // A check that is passed as an object replaces a known check with the same id.
  const all = [...knownChecks.map((check) => checkObjects?.find(({ id }) => id === check.id) ?? check), ...(checkObjects ?? [])];
  const checks = uniqBy(isShared ? all : (selected ?? all), ({ id }) => id);
  const subject = await subjectOf({ cluster, checks });
  const runOptions = { ...(isShared ? omit(baseOptions, ['nodes', 'routes', 'identities']) : baseOptions), ...subject };
  const shown = { ...selectionOf(baseOptions), ...(selected === undefined ? {} : { check: selected.map(({ id }) => id) }) };
  return { subject, runOptions, shown, isShared };
}
