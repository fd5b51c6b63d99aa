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

/** A spec and the tests that it has. They are known without a request. */
export interface ListedSpec {
  readonly spec: Spec;
  /** The absolute path of its file. */
  readonly file: string;
  readonly name: string;
  readonly tests: readonly { readonly id: CaseId; readonly name: string }[];
}

export function listSpecs({ cluster, checks }: Subject): readonly ListedSpec[] {
  const [contract] = possibleContracts(cluster);
  const cases = contract && checks.find(({ id }) => id === SPECS_CHECK)?.cells({ cluster, contract, seed: '' });
  const bySpec = new Map<string | undefined, TestCase[]>(cluster.specs?.map(({ name }) => [name, []]));
  for (const testCase of cases ?? []) bySpec.get(testCase.part)?.push(testCase);
  return (cluster.specs ?? []).map((spec) => ({
    spec,
    file: resolve(spec.file),
    name: terminalText(spec.name),
    tests: (bySpec.get(spec.name) ?? []).map((testCase) => ({ id: caseId(testCase), name: specTestName(testCase, spec) })),
  }));
}

/** Applies Vitest's filters as Vitest will, and keeps the specs that have a test left. They are in the order of the files. */
export function selectTests(specs: readonly ListedSpec[], files: readonly SelectedFile[]): readonly ListedSpec[] {
  const byFile = groupBy(specs, ({ file }) => file);
  return files.flatMap(({ file, namePattern, lines = [] }) =>
    (byFile[file] ?? []).flatMap((listed) => {
      if (lines.length > 0 && !lines.includes(listed.spec.at.line)) return [];
      const tests = listed.tests.filter(({ name }) => namePattern === undefined || `${listed.name} ${name}`.search(namePattern) >= 0);
      return tests.length === 0 ? [] : [{ ...listed, tests }];
    }),
  );
}
