import { escapeRegExp, mapValues } from 'es-toolkit';
import type { Cluster } from '../../cluster-file/cluster.js';
import { contractOf } from '../../contracts/registry.js';
import type { Check } from '../../engine/check.js';
import { judgeRecord } from '../../judge/judge.js';
import { type CaseId, caseId } from '../../model/case-id.js';
import { CONSISTENCY_CHECK, SPECS_CHECK } from '../../model/spec.js';
import type { TestCase } from '../../model/test-case.js';
import type { TestResult } from '../../model/test-result.js';
import { textsIn } from '../../privacy/map-texts.js';
import type { Judged, Planned, RunEnded, RunRecord } from '../../record/events.js';
import { mergeRecords } from '../../record/merge-records.js';
import { cachedAnswerCaseOf, specNameOfCachedAnswer } from '../../specs/cached-answer-case.js';
import { type Alias, type Aliases, createAliases } from './aliases.js';
import { anonymousResult } from './anonymous-result.js';
import { specAliasIn, withAnonymousSpecs } from './anonymous-specs.js';
import { isBuiltIn } from './built-in-requests.js';
import { keptClusterValues } from './filtered-cluster.js';
import { anonymousObservations } from './spec-requests.js';
import { namesIn } from './word-filter.js';

/** The `part` of a test case may hold the name of a spec, or any text of a custom check. */
function anonymousCase(test: TestCase, alias: Aliases): TestCase {
  const { check, part } = test;
  if (part === undefined) return test;
  if (check === SPECS_CHECK) return { ...test, part: alias.spec(part) };
  const specName = specNameOfCachedAnswer(test);
  if (specName !== undefined) return { ...test, ...cachedAnswerCaseOf(alias.spec(specName)) };
  return isBuiltIn(test) ? test : { ...test, part: alias.value(part) };
}

function anonymousPlan(planned: Planned, alias: Aliases): Planned {
  const rename = (cases: readonly TestCase[]) => cases.map((test) => anonymousCase(test, alias));
  return { ...planned, cells: rename(planned.cells), ...(planned.leftOut && { leftOut: rename(planned.leftOut) }) };
}

/** True if a result may quote what a user expects, or the reply to a user's prompt. */
function mayQuoteUser(test: TestCase, { code }: TestResult, { routes }: Cluster): boolean {
  if ([SPECS_CHECK, CONSISTENCY_CHECK].includes(test.check) || specNameOfCachedAnswer(test) !== undefined) return true;
  const { prompt, content } = routes.find(({ id }) => id === test.route)?.expect ?? {};
  return (prompt ?? content) !== undefined && (code === 'ok' || code === 'unexpected-content');
}

/** Returns a function that replaces the names of specs in a message. */
function createNameReplacer({ specs = [] }: Cluster, alias: Aliases): Alias {
  if (specs.length === 0) return (text) => text;
  // Longer names come first, because one name may contain another.
  const longestFirst = specs.map(({ name }) => name).toSorted((a, b) => b.length - a.length);
  const names = new RegExp(String.raw`(?<!\w)(?:${longestFirst.map(escapeRegExp).join('|')})(?!\w)`, 'g');
  return (text) => text.replace(names, (name) => alias.spec(name));
}

function anonymousEnd(ended: RunEnded, replaceNames: Alias, renameIds: (ids: readonly CaseId[]) => readonly CaseId[]): RunEnded {
  const { certain, problems, interrupted, cutShort } = ended;
  return {
    ...ended,
    ...(certain && { certain: certain.map(replaceNames) }),
    ...(problems && { problems: problems.map(replaceNames) }),
    ...(interrupted && { interrupted: replaceNames(interrupted) }),
    ...(cutShort && { cutShort: renameIds(cutShort) }),
  };
}

function clusterIdsIn({ started, observations }: RunRecord): ReadonlySet<string> {
  const declared = keptClusterValues({ ...started.cluster, specs: [], consistency: [] });
  const called = observations.flatMap(({ question }) => textsIn(question.factors));
  return new Set([...declared, ...called].flatMap(namesIn));
}

function anonymousRun(run: RunRecord, checks: readonly Check[], alias: Aliases): RunRecord {
  const { started, planned, repeated, ended } = run;
  const clusterIds = clusterIdsIn(run);
  const cluster = withAnonymousSpecs(started.cluster, clusterIds, alias);
  const replaceNames = createNameReplacer(started.cluster, alias);
  const specAlias = specAliasIn(started.cluster, alias);
  const selection =
    started.selection && mapValues(started.selection, (names, option) => (option === 'spec' ? names.map(specAlias) : names));

  // Built-in checks read specs too, so all results are computed while the specs are intact.
  const view = judgeRecord(run, checks, contractOf);
  const { observations, keyOf } = anonymousObservations(view, clusterIds, alias);
  const judged = view.cases.map(({ test, result: testResult, repeats, attempts }): Judged => {
    const anonymise = (result: TestResult): TestResult =>
      mayQuoteUser(test, result, started.cluster)
        ? anonymousResult(result, alias, keyOf)
        : { ...result, reason: replaceNames(result.reason), evidence: result.evidence.map(keyOf) };
    const event: Judged = { type: 'judged', cell: caseId(anonymousCase(test, alias)), verdict: anonymise(testResult) };
    return repeats && attempts ? { ...event, repeats: repeats.map(anonymise), attempts } : event;
  });

  const newIds = new Map(view.cases.map(({ id, test }) => [id, caseId(anonymousCase(test, alias))]));
  const renameIds = (ids: readonly CaseId[]): readonly CaseId[] => ids.flatMap((id) => newIds.get(id) ?? []);
  // A spec cannot be repeated without its texts, so its stored result has the repeats.
  const keepsId = (id: CaseId): boolean => newIds.get(id) === id;
  return {
    ...run,
    started: { ...started, cluster, ...(selection && { selection }) },
    ...(planned && { planned: anonymousPlan(planned, alias) }),
    observations,
    ...(repeated && { repeated: repeated.map((event) => ({ ...event, cells: event.cells.filter(keepsId) })) }),
    judged,
    ...(ended && { ended: anonymousEnd(ended, replaceNames, renameIds) }),
  };
}

/**
 * Removes from a record everything that the authors of its specs wrote: names, files, source lines, prompts, bodies and expectations.
 * An allowlist of words is not enough here, because specs consist mostly of ordinary words.
 * The specs cannot be evaluated without their texts, so the returned record stores all results as `judged` events.
 *
 * @example The failed spec `refund` becomes `spec-1`, with the stored result `expected value-1, got value-2`.
 */
export function withoutSpecTexts(record: RunRecord, checks: readonly Check[]): RunRecord {
  // All runs of a merged record share the aliases, so that a spec has the same number in each run.
  const aliases = createAliases();
  if (record.merged === undefined) return anonymousRun(record, checks, aliases);
  return mergeRecords(record.merged.parts.map((run) => anonymousRun(run, checks, aliases)));
}
