import { mapValues, omit, pick } from 'es-toolkit';
import type { Check } from '../../checks/core/check.js';
import { contractOf } from '../../contracts/registry.js';
import { judgeRecord } from '../../judge/judge.js';
import { caseId } from '../../model/case-id.js';
import { type SourceLocation, SPECS_CHECK, type Spec, type SpecStep } from '../../model/spec.js';
import type { TestCase } from '../../model/test-case.js';
import type { TestResult } from '../../model/test-result.js';
import type { Judged, RunRecord } from '../../record/events.js';
import { mergeRecords } from '../../record/merge-records.js';
import { keptClusterValues } from './filtered-cluster.js';
import { anonymousObservation, REMOVED } from './spec-requests.js';
import { namesIn, wordFilter } from './word-filter.js';

// Removes the texts of specs (user-written tests) from a run record, so that the record can be shared.
// In a record, a test case is called `cell`, its result `verdict`, and a request `question`.

/** Returns a function that replaces each text with a numbered alias, such as `spec-1`. Equal texts stay equal, which the diagnosis needs. */
function numbering(noun: string): (text: string) => string {
  const names = new Map<string, string>();
  return (text) => {
    const name = names.get(text) ?? `${noun}-${names.size + 1}`;
    names.set(text, name);
    return name;
  };
}

/** Creates the aliases of one export. All runs of a merged record share them, so that a spec has the same number in each run. */
const newAliases = () => ({ spec: numbering('spec'), file: numbering('file'), request: numbering('request'), value: numbering('value') });
type Aliases = ReturnType<typeof newAliases>;

/** Keeps the position in a spec file, and drops the source text. */
const withoutText = ({ line, column }: SourceLocation): SourceLocation => ({ line, column, text: '' });

/** Keeps how a step is run, and the model of a chat. Any other action becomes a dummy request. */
const anonymousStep = ({ action, at, ...step }: SpecStep): SpecStep => ({
  ...pick(step, ['effect', 'as', 'on', 'withinMs', 'timeoutMs']),
  action: action.kind === 'chat' ? { kind: 'chat', model: action.model, fields: {} } : { kind: 'request', method: 'GET', path: '/' },
  expect: [],
  captures: [],
  at: withoutText(at),
});

const anonymousSpec = (spec: Spec, alias: Aliases): Spec => ({
  ...pick(spec, ['identities', 'on', 'severity', 'passes']),
  name: alias.spec(spec.name),
  file: alias.file(spec.file),
  at: withoutText(spec.at),
  steps: spec.steps.map(anonymousStep),
  cleanup: spec.cleanup.map(anonymousStep),
  tags: [],
  ...(spec.skip === undefined ? {} : { skip: REMOVED }),
});

/** Anonymises the result of a spec. `keyOf` maps the id of a request to its alias. */
function anonymousResult(result: TestResult, alias: Aliases, keyOf: (key: string) => string): TestResult {
  const { file, expected, received } = result.data;
  const comparedValues =
    typeof expected === 'string' && typeof received === 'string'
      ? { expected: alias.value(expected), received: alias.value(received) }
      : undefined;
  return {
    ...result,
    reason: comparedValues === undefined ? result.code : `expected ${comparedValues.expected}, got ${comparedValues.received}`,
    evidence: result.evidence.map(keyOf),
    data: {
      ...omit(result.data, ['sourceLine', 'expectedJson', 'receivedJson', 'message', 'need']),
      ...(typeof file === 'string' && { file: alias.file(file) }),
      ...comparedValues,
    },
  };
}

/** Anonymises the specs of one run: their definitions, requests and results, and their names wherever these appear. */
function anonymousRun(run: RunRecord, checks: readonly Check[], words: ReadonlySet<string>, alias: Aliases): RunRecord {
  const { started, planned, observations, repeated, judged = [], ended } = run;
  const { specs } = started.cluster;
  if (specs === undefined) return run;
  const names = new Set(specs.map(({ name }) => name));
  const aliasIfSpecName = (id: string): string => (names.has(id) ? alias.spec(id) : id);
  const cluster = {
    ...omit(started.cluster, ['shortForms']),
    specs: specs.map((spec) => anonymousSpec(spec, alias)),
    waivers: started.cluster.waivers.map((waiver) => ({
      ...waiver,
      // A waiver tolerates a finding for the listed `culprits`. It may name a spec that no longer exists, and that name is replaced too.
      culprits: waiver.culprits.map((culprit) =>
        waiver.finding === 'spec-fails' ? alias.spec(culprit.replace(/^spec:/, '')) : aliasIfSpecName(culprit),
      ),
    })),
  };

  const filter = wordFilter(words, new Set(keptClusterValues(cluster).flatMap(namesIn)));
  const isPublic = (segment: string): boolean => segment === 'v1' || filter.text(segment) === segment;
  // Only the requests of specs have a `step`.
  const specRequests = observations.map(({ question }) => question).filter(({ step }) => step !== undefined);
  const specKeys = new Set(specRequests.map(({ key }) => key));
  const keyOf = (key: string): string => (specKeys.has(key) ? alias.request(key) : key);

  // The `part` of a spec's test case is the name of the spec.
  const anonymousCase = (cell: TestCase): TestCase => (cell.check === SPECS_CHECK ? { ...cell, part: alias.spec(cell.part ?? '') } : cell);
  const specCases = judgeRecord(run, checks, contractOf).cells.filter(({ cell }) => cell.check === SPECS_CHECK);
  const specIds = new Set(specCases.map(({ id }) => id));
  const results = specCases.map(
    ({ cell, verdict }): Judged => ({ type: 'judged', cell: caseId(anonymousCase(cell)), verdict: anonymousResult(verdict, alias, keyOf) }),
  );

  // Longer names are replaced first, because one name may contain another.
  const longestFirst = [...names].sort((a, b) => b.length - a.length);
  const withoutNames = (text: string): string => longestFirst.reduce((replaced, name) => replaced.replaceAll(name, alias.spec(name)), text);
  const { selection } = started;
  return {
    ...run,
    started: { ...started, cluster, ...(selection && { selection: mapValues(selection, (ids) => ids.map(aliasIfSpecName)) }) },
    ...(planned && { planned: { ...planned, cells: planned.cells.map(anonymousCase) } }),
    observations: observations.map((observation) =>
      observation.question.step === undefined ? observation : anonymousObservation(observation, keyOf(observation.question.key), isPublic),
    ),
    ...(repeated && { repeated: repeated.map((event) => ({ ...event, cells: event.cells.filter((id) => !specIds.has(id)) })) }),
    judged: [...judged.filter(({ cell }) => !specIds.has(cell)), ...results],
    ...(ended && {
      ended: {
        ...ended,
        ...(ended.certain && { certain: ended.certain.map(withoutNames) }),
        ...(ended.problems && { problems: ended.problems.map(withoutNames) }),
      },
    }),
  };
}

/**
 * Removes from a record everything that the authors of its specs wrote: names, files, source lines, prompts, bodies and expectations. The
 * word filter is not enough, because these are mostly ordinary words. The specs cannot be evaluated afterwards, so their results are stored.
 *
 * @param words the allowlisted words, in lower case
 */
export function withoutSpecTexts(record: RunRecord, checks: readonly Check[], words: ReadonlySet<string>): RunRecord {
  const aliases = newAliases();
  if (record.merged === undefined) return anonymousRun(record, checks, words, aliases);
  return mergeRecords(record.merged.parts.map((part) => anonymousRun(part, checks, words, aliases)));
}
