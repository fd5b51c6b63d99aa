import { resolve } from 'node:path';
import { groupBy } from 'es-toolkit';
import { possibleContracts } from '../../../cli/select.js';
import { type CaseId, caseId } from '../../../model/case-id.js';
import { SPECS_CHECK, type Spec } from '../../../model/spec.js';
import type { TestCase } from '../../../model/test-case.js';
import { terminalText } from '../../../report/terminal-text.js';
import type { Subject } from '../../run-checks.js';
import { specTestName } from '../test-names.js';
import type { SelectedFile } from './protocol.js';

/** A spec, or a short form of one, and the tests that it has. They are known without a request. */
export interface ListedSpec {
  /** It is left out for `routes` and `consistency`, which other checks run. */
  readonly spec?: Spec;
  /** The absolute path of its file. */
  readonly file: string;
  readonly name: string;
  readonly tests: readonly { readonly id: CaseId; readonly name: string }[];
}

function casesOf({ cluster, checks }: Subject, ids: readonly string[]): readonly TestCase[] {
  const [contract] = possibleContracts(cluster);
  if (contract === undefined) return [];
  const ctx = { cluster, contract, seed: '' };
  return ids.flatMap((id) => checks.find((check) => check.id === id && check.notApplicable(ctx) === undefined)?.cells(ctx) ?? []);
}

function listShortForms(subject: Subject, file: string): readonly ListedSpec[] {
  const { routes, consistency } = subject.cluster;
  const routeCases = casesOf(subject, ['route-matrix', 'latency', 'cost', 'streaming']);
  const consistencyCases = casesOf(subject, ['consistency']);
  const routeSuites = routes.map(({ id, expect, identities }) => ({
    name: `route ${id}`,
    // The check `streaming` also tries routes that do not demand it.
    tests: routeCases
      .filter(({ check, route }) => route === id && (check !== 'streaming' || expect.streaming === true))
      .map((testCase) => {
        const aspect = testCase.check === 'route-matrix' ? [] : [testCase.check];
        const part = testCase.part === undefined ? [] : [`(${testCase.part})`];
        return { id: caseId(testCase), name: [...aspect, ...part, specTestName(testCase, { identities })].join(' ') };
      }),
  }));
  const consistencySuites = consistency.map(({ id }) => ({
    name: `consistency ${id}`,
    tests: consistencyCases
      .filter(({ part }) => part === id)
      .map((testCase) => ({ id: caseId(testCase), name: specTestName(testCase, { identities: [] }) })),
  }));
  return [...routeSuites, ...consistencySuites].map((suite) => ({ ...suite, file }));
}

/** Lists the specs that have a test. A spec for a draining node has none, and Vitest fails an empty suite. */
export function listSpecs(subject: Subject, clusterFile: string): readonly ListedSpec[] {
  const { specs = [] } = subject.cluster;
  const bySpec = new Map<string | undefined, TestCase[]>(specs.map(({ name }) => [name, []]));
  for (const testCase of casesOf(subject, [SPECS_CHECK])) bySpec.get(testCase.part)?.push(testCase);
  const listed = specs.map((spec) => ({
    spec,
    file: resolve(spec.file),
    name: terminalText(spec.name),
    tests: (bySpec.get(spec.name) ?? []).map((testCase) => ({ id: caseId(testCase), name: specTestName(testCase, spec) })),
  }));
  return [...listShortForms(subject, clusterFile), ...listed].filter(({ tests }) => tests.length > 0);
}

/** Applies Vitest's filters as Vitest will, and keeps the specs that have a test left. They are in the order of the files. */
export function selectTests(specs: readonly ListedSpec[], files: readonly SelectedFile[]): readonly ListedSpec[] {
  const byFile = groupBy(specs, ({ file }) => file);
  return files.flatMap(({ file, namePattern, lines = [] }) =>
    (byFile[file] ?? []).flatMap((listed) => {
      if (lines.length > 0 && !lines.some((line) => line === listed.spec?.at.line)) return [];
      const tests = listed.tests.filter(({ name }) => namePattern === undefined || `${listed.name} ${name}`.search(namePattern) >= 0);
      return tests.length === 0 ? [] : [{ ...listed, tests }];
    }),
  );
}
