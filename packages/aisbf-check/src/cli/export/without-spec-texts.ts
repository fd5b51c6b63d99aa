import { mapValues, omit, pick } from 'es-toolkit';
import { contractOf } from '../../contracts/registry.js';
import { withoutRoute } from '../../diagnose/specs/equal-requests.js';
import { warningsIn } from '../../diagnose/specs/unclear-specs.js';
import type { Check } from '../../engine/check.js';
import { judgeRecord } from '../../judge/judge.js';
import { isMap } from '../../judge/result-queries.js';
import { caseId } from '../../model/case-id.js';
import {
  type Action,
  CONSISTENCY_CHECK,
  type SourceLocation,
  SPECS_CHECK,
  type Spec,
  type SpecStep,
  type SpecWarning,
} from '../../model/spec.js';
import type { TestCase } from '../../model/test-case.js';
import type { TestResult } from '../../model/test-result.js';
import type { Judged, RunRecord } from '../../record/events.js';
import { mergeRecords } from '../../record/merge-records.js';
import { keptClusterValues } from './filtered-cluster.js';
import { anonymousObservation, REMOVED } from './spec-requests.js';
import { namesIn, wordFilter } from './word-filter.js';

/** Returns a function that replaces each text with a numbered alias, such as `spec-1`. Equal texts stay equal, which the diagnosis needs. */
function createAliasGenerator(noun: string): (text: string) => string {
  const names = new Map<string, string>();
  return (text) => {
    const name = names.get(text) ?? `${noun}-${names.size + 1}`;
    names.set(text, name);
    return name;
  };
}

/** Creates the aliases of one export. All runs of a merged record share them, so that a spec has the same number in each run. */
const newAliases = () => ({
  spec: createAliasGenerator('spec'),
  step: createAliasGenerator('step'),
  file: createAliasGenerator('file'),
  request: createAliasGenerator('request'),
  value: createAliasGenerator('value'),
});
type Aliases = ReturnType<typeof newAliases>;

const withoutText = ({ line, column }: SourceLocation): SourceLocation => ({ line, column, text: '' });

const withoutMessage = (warning: SpecWarning): SpecWarning => ({ ...warning, message: REMOVED });

/** A chat keeps only its model, and any other action becomes `GET /`. The alias shows the diagnosis which steps are equal. */
function anonymousAction({ action, expect }: SpecStep, alias: Aliases): Action {
  const step = alias.step(JSON.stringify([withoutRoute(action), expect.map((assertion) => omit(assertion, ['at']))]));
  return action.kind === 'chat'
    ? { kind: 'chat', model: action.model, fields: { step } }
    : { kind: 'request', method: 'GET', path: '/', query: { step } };
}

const anonymousStep = (step: SpecStep, alias: Aliases): SpecStep => ({
  ...pick(step, ['effect', 'as', 'on', 'withinMs', 'timeoutMs']),
  action: anonymousAction(step, alias),
  expect: [],
  captures: [],
  at: withoutText(step.at),
});

const anonymousSpec = (spec: Spec, alias: Aliases): Spec => ({
  ...pick(spec, ['identities', 'on', 'severity', 'passes']),
  name: alias.spec(spec.name),
  file: alias.file(spec.file),
  at: withoutText(spec.at),
  steps: spec.steps.map((step) => anonymousStep(step, alias)),
  cleanup: spec.cleanup.map((step) => anonymousStep(step, alias)),
  tags: [],
  ...(spec.skip === undefined ? {} : { skip: REMOVED }),
  ...(spec.warnings && { warnings: spec.warnings.map(withoutMessage) }),
});

function anonymousResult(result: TestResult, alias: Aliases, aliasIfSpecRequest: (requestId: string) => string): TestResult {
  const { file, expected, received, unmetExpectations } = result.data;
  const comparedValues =
    typeof expected === 'string' && typeof received === 'string'
      ? { expected: alias.value(expected), received: alias.value(received) }
      : undefined;
  return {
    ...result,
    reason: comparedValues === undefined ? result.code : `expected ${comparedValues.expected}, got ${comparedValues.received}`,
    evidence: result.evidence.map(aliasIfSpecRequest),
    data: {
      ...omit(result.data, ['sourceLine', 'expectedJson', 'receivedJson', 'message', 'need']),
      ...('warnings' in result.data && { warnings: warningsIn(result).map(withoutMessage) }),
      ...(typeof file === 'string' && { file: alias.file(file) }),
      ...comparedValues,
      ...(Array.isArray(unmetExpectations) && {
        unmetExpectations: unmetExpectations
          .filter(isMap)
          .map((unmet) => ({ ...omit(unmet, ['conditions']), expectation: alias.value(String(unmet['expectation'])) })),
      }),
    },
  };
}

type EndEvent = NonNullable<RunRecord['ended']>;

const anonymousEndEvent = (ended: EndEvent, replaceSpecNames: (text: string) => string): EndEvent => ({
  ...ended,
  ...(ended.certain && { certain: ended.certain.map(replaceSpecNames) }),
  ...(ended.problems && { problems: ended.problems.map(replaceSpecNames) }),
});

function anonymousRun(run: RunRecord, checks: readonly Check[], words: ReadonlySet<string>, alias: Aliases): RunRecord {
  const { started, planned, observations, repeated, judged = [], ended } = run;
  const { specs } = started.cluster;
  if (specs === undefined) return run;
  const specNames = new Set(specs.map(({ name }) => name));
  const aliasIfSpecName = (id: string): string => (specNames.has(id) ? alias.spec(id) : id);
  const cluster = {
    ...omit(started.cluster, ['shortForms', 'unscripted']),
    specs: specs.map((spec) => anonymousSpec(spec, alias)),
    waivers: started.cluster.waivers.map((waiver) => ({
      ...waiver,
      ...(waiver.specs && { specs: waiver.specs.map((name) => alias.spec(name)) }),
      ...(waiver.expectations && { expectations: waiver.expectations.map((name) => alias.value(name)) }),
      // Every culprit of these findings is a spec, so it gets an alias even if that spec no longer exists.
      culprits: waiver.culprits.map((culprit) =>
        ['spec-fails', 'spec-unclear'].includes(waiver.finding) ? alias.spec(culprit.replace(/^spec:/, '')) : aliasIfSpecName(culprit),
      ),
    })),
  };

  const filter = wordFilter(words, new Set(keptClusterValues(cluster).flatMap(namesIn)));
  const isPublicSegment = (segment: string): boolean => segment === 'v1' || filter.text(segment) === segment;
  // Only the requests of specs have a `step`.
  const specRequests = observations.map(({ question }) => question).filter(({ step }) => step !== undefined);
  const specRequestIds = new Set(specRequests.map(({ key }) => key));
  const aliasIfSpecRequest = (requestId: string): string => (specRequestIds.has(requestId) ? alias.request(requestId) : requestId);

  const anonymousCase = (cell: TestCase): TestCase => (cell.check === SPECS_CHECK ? { ...cell, part: alias.spec(cell.part ?? '') } : cell);
  // The results are computed now, while the specs are intact, and are stored as `judged` events.
  // The query of a `consistency` item is a step too.
  const specCases = judgeRecord(run, checks, contractOf).cells.filter(
    ({ cell, verdict }) =>
      cell.check === SPECS_CHECK || (cell.check === CONSISTENCY_CHECK && verdict.evidence.some((key) => specRequestIds.has(key))),
  );
  const specCaseIds = new Set(specCases.map(({ id }) => id));
  const specResults = specCases.map(
    ({ cell, verdict, repeats, attempts }): Judged => ({
      type: 'judged',
      cell: caseId(anonymousCase(cell)),
      verdict: anonymousResult(verdict, alias, aliasIfSpecRequest),
      ...(repeats && attempts && { repeats: repeats.map((repeat) => anonymousResult(repeat, alias, aliasIfSpecRequest)), attempts }),
    }),
  );

  // Longer names are replaced first, because one name may contain another.
  const longestFirst = [...specNames].sort((a, b) => b.length - a.length);
  const replaceSpecNames = (text: string): string =>
    longestFirst.reduce((replaced, name) => replaced.replaceAll(name, alias.spec(name)), text);
  const { selection } = started;
  return {
    ...run,
    started: { ...started, cluster, ...(selection && { selection: mapValues(selection, (ids) => ids.map(aliasIfSpecName)) }) },
    ...(planned && { planned: { ...planned, cells: planned.cells.map(anonymousCase) } }),
    observations: observations.map((observation) => {
      if (observation.question.step === undefined) return observation;
      return anonymousObservation(observation, aliasIfSpecRequest(observation.question.key), isPublicSegment, alias.value);
    }),
    ...(repeated && { repeated: repeated.map((event) => ({ ...event, cells: event.cells.filter((id) => !specCaseIds.has(id)) })) }),
    judged: [...judged.filter(({ cell }) => !specCaseIds.has(cell)), ...specResults],
    ...(ended && { ended: anonymousEndEvent(ended, replaceSpecNames) }),
  };
}

/**
 * Removes from a record everything that the authors of its specs wrote: names, files, source lines, prompts, bodies and expectations.
 * An allowlist of words is not enough here, because specs consist mostly of ordinary words.
 * The specs cannot be evaluated without their texts, so the returned record stores their results.
 *
 * @param words the allowlisted words, in lower case
 */
export function withoutSpecTexts(record: RunRecord, checks: readonly Check[], words: ReadonlySet<string>): RunRecord {
  const aliases = newAliases();
  if (record.merged === undefined) return anonymousRun(record, checks, words, aliases);
  return mergeRecords(record.merged.parts.map((run) => anonymousRun(run, checks, words, aliases)));
}
