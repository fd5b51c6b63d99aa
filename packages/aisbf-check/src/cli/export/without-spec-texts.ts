import { mapValues } from 'es-toolkit';
import type { Cluster } from '../../cluster-file/cluster.js';
import { contractOf } from '../../contracts/registry.js';
import type { Check } from '../../engine/check.js';
import { judgeRecord } from '../../judge/judge.js';
import type { JudgedCase } from '../../judge/run-view.js';
import { caseId } from '../../model/case-id.js';
import type { Observation } from '../../model/observation.js';
import { CONSISTENCY_CHECK, SPECS_CHECK } from '../../model/spec.js';
import type { TestCase } from '../../model/test-case.js';
import type { TestResult } from '../../model/test-result.js';
import type { Judged, RunEnded, RunRecord, RunStarted } from '../../record/events.js';
import { mergeRecords } from '../../record/merge-records.js';
import { type Aliases, createAliases } from './aliases.js';
import { anonymousResult } from './anonymous-result.js';
import { withAnonymousSpecs } from './anonymous-specs.js';
import { keptClusterValues } from './filtered-cluster.js';
import { anonymousObservation } from './spec-requests.js';
import { namesIn, wordFilter } from './word-filter.js';

// In a record, a test case is a `cell`, its result is a `verdict`, and a request is a `question`.

/** Only the requests of specs have a `step`. */
const isSpecRequest = ({ question }: Observation): boolean => question.step !== undefined;

/** The test case of a spec has the spec's name as its `part`. */
function anonymousCase(testCase: TestCase, alias: Aliases): TestCase {
  return testCase.check === SPECS_CHECK ? { ...testCase, part: alias.spec(testCase.part ?? '') } : testCase;
}

/** True for the test of a spec, and for that of a `consistency` item of the cluster file if it was run as a spec. */
function needsSpecTexts({ cell, verdict }: JudgedCase, specRequestKeys: ReadonlySet<string>): boolean {
  if (cell.check === SPECS_CHECK) return true;
  return cell.check === CONSISTENCY_CHECK && verdict.evidence.some((key) => specRequestKeys.has(key));
}

/** Returns the event that stores the result of a test case, and the results of its repeated attempts. */
function storedResult({ cell, verdict, repeats, attempts }: JudgedCase, specRequestKeys: ReadonlySet<string>, alias: Aliases): Judged {
  const anonymousKey = (key: string): string => (specRequestKeys.has(key) ? alias.request(key) : key);
  const anonymise = (result: TestResult): TestResult => anonymousResult(result, alias, anonymousKey);
  const event: Judged = { type: 'judged', cell: caseId(anonymousCase(cell, alias)), verdict: anonymise(verdict) };
  return repeats && attempts ? { ...event, repeats: repeats.map(anonymise), attempts } : event;
}

/** `selection` holds the filters of the command line, such as `--spec refund`. */
function withAnonymousSelection(started: RunStarted, specNames: readonly string[], alias: Aliases): RunStarted {
  if (started.selection === undefined) return started;
  const aliasIfSpec = (name: string): string => (specNames.includes(name) ? alias.spec(name) : name);
  return { ...started, selection: mapValues(started.selection, (names) => names.map(aliasIfSpec)) };
}

function anonymousObservations(observations: readonly Observation[], cluster: Cluster, words: ReadonlySet<string>, alias: Aliases) {
  const clusterNames = new Set(keptClusterValues(cluster).flatMap(namesIn));
  const filter = wordFilter(words, clusterNames);
  // The filter does not know `v1`, because its allowed words have only letters.
  const isPublicSegment = (segment: string): boolean => segment === 'v1' || filter.text(segment) === segment;
  return observations.map((observation) =>
    isSpecRequest(observation) ? anonymousObservation(observation, isPublicSegment, alias) : observation,
  );
}

/** The last event of a run may name specs: in the findings that stopped the run early (`certain`), and in its error messages. */
function anonymousEnd(ended: RunEnded, specNames: readonly string[], alias: Aliases): RunEnded {
  // Longer names are replaced first, because one name may contain another.
  const longestFirst = specNames.toSorted((a, b) => b.length - a.length);
  const replaceNames = (text: string): string => longestFirst.reduce((rest, name) => rest.replaceAll(name, alias.spec(name)), text);
  return {
    ...ended,
    ...(ended.certain && { certain: ended.certain.map(replaceNames) }),
    ...(ended.problems && { problems: ended.problems.map(replaceNames) }),
  };
}

function anonymousRun(run: RunRecord, checks: readonly Check[], words: ReadonlySet<string>, alias: Aliases): RunRecord {
  const { started, planned, observations, repeated, judged = [], ended } = run;
  const { specs } = started.cluster;
  if (specs === undefined) return run;
  const specNames = specs.map(({ name }) => name);
  const cluster = withAnonymousSpecs(started.cluster, specs, alias);

  // The results are computed now, while the specs are intact.
  const specRequestKeys = new Set(observations.filter(isSpecRequest).map(({ question }) => question.key));
  const specCases = judgeRecord(run, checks, contractOf).cells.filter((testCase) => needsSpecTexts(testCase, specRequestKeys));
  const specResults = specCases.map((testCase) => storedResult(testCase, specRequestKeys, alias));

  // The id of a test case holds the name of its spec. So the new results replace every event that has such an id.
  const specCaseIds = new Set(specCases.map(({ id }) => id));
  const isOtherCase = (id: string): boolean => !specCaseIds.has(id);
  const otherResults = judged.filter(({ cell }) => isOtherCase(cell));
  const otherRepeats = repeated?.map((event) => ({ ...event, cells: event.cells.filter(isOtherCase) }));
  return {
    ...run,
    started: withAnonymousSelection({ ...started, cluster }, specNames, alias),
    ...(planned && { planned: { ...planned, cells: planned.cells.map((testCase) => anonymousCase(testCase, alias)) } }),
    observations: anonymousObservations(observations, cluster, words, alias),
    ...(otherRepeats && { repeated: otherRepeats }),
    judged: [...otherResults, ...specResults],
    ...(ended && { ended: anonymousEnd(ended, specNames, alias) }),
  };
}

/**
 * Removes from a record everything that the authors of its specs wrote: names, files, source lines, prompts, bodies and expectations.
 * An allowlist of words is not enough here, because specs consist mostly of ordinary words.
 * The specs cannot be evaluated without their texts, so the returned record stores their results as `judged` events.
 *
 * @param words the allowlisted words, in lower case
 * @example The failed spec `refund` becomes `spec-1`, with the stored result `expected value-1, got value-2`.
 */
export function withoutSpecTexts(record: RunRecord, checks: readonly Check[], words: ReadonlySet<string>): RunRecord {
  // All runs of a merged record share the aliases, so that a spec has the same number in each run.
  const aliases = createAliases();
  if (record.merged === undefined) return anonymousRun(record, checks, words, aliases);
  return mergeRecords(record.merged.parts.map((run) => anonymousRun(run, checks, words, aliases)));
}
