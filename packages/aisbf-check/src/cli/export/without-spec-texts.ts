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

/** Gives each text a number: `spec-1`, `spec-2`. Equal texts stay equal, which the diagnosis depends on. */
function numbering(noun: string): (text: string) => string {
  const names = new Map<string, string>();
  return (text) => {
    const name = names.get(text) ?? `${noun}-${names.size + 1}`;
    names.set(text, name);
    return name;
  };
}

/** The parts of a merged record share these, so that one spec has one number in all of them. */
const newAliases = () => ({ spec: numbering('spec'), file: numbering('file'), request: numbering('request'), value: numbering('value') });
type Aliases = ReturnType<typeof newAliases>;

const withoutText = ({ line, column }: SourceLocation): SourceLocation => ({ line, column, text: '' });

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

function anonymousRun(run: RunRecord, checks: readonly Check[], words: ReadonlySet<string>, alias: Aliases): RunRecord {
  const { started, planned, observations, repeated, judged = [], ended } = run;
  const { specs } = started.cluster;
  if (specs === undefined) return run;
  const names = new Set(specs.map(({ name }) => name));
  const withoutName = (id: string): string => (names.has(id) ? alias.spec(id) : id);
  const cluster = {
    ...omit(started.cluster, ['shortForms']),
    specs: specs.map((spec) => anonymousSpec(spec, alias)),
    waivers: started.cluster.waivers.map((waiver) => ({
      ...waiver,
      // The waiver of a spec that was since renamed or removed still has its name.
      culprits: waiver.culprits.map((culprit) =>
        waiver.finding === 'spec-fails' ? alias.spec(culprit.replace(/^spec:/, '')) : withoutName(culprit),
      ),
    })),
  };
  const filter = wordFilter(words, new Set(keptClusterValues(cluster).flatMap(namesIn)));
  const isPublic = (segment: string): boolean => segment === 'v1' || filter.text(segment) === segment;
  const specKeys = new Set(observations.flatMap(({ question }) => (question.step === undefined ? [] : [question.key])));
  const keyOf = (key: string): string => (specKeys.has(key) ? alias.request(key) : key);
  const anonymousCase = (cell: TestCase): TestCase => (cell.check === SPECS_CHECK ? { ...cell, part: alias.spec(cell.part ?? '') } : cell);
  const specCases = judgeRecord(run, checks, contractOf).cells.filter(({ cell }) => cell.check === SPECS_CHECK);
  const specIds = new Set(specCases.map(({ id }) => id));
  const results = specCases.map(
    ({ cell, verdict }): Judged => ({ type: 'judged', cell: caseId(anonymousCase(cell)), verdict: anonymousResult(verdict, alias, keyOf) }),
  );
  const longestFirst = [...names].sort((a, b) => b.length - a.length);
  const withoutNames = (text: string): string => longestFirst.reduce((replaced, name) => replaced.replaceAll(name, alias.spec(name)), text);
  const { selection } = started;
  return {
    ...run,
    started: { ...started, cluster, ...(selection && { selection: mapValues(selection, (ids) => ids.map(withoutName)) }) },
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
