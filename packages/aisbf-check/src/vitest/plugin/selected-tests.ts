import { groupBy, isEqual, noop, sumBy } from 'es-toolkit';
import type { Check, CheckContext } from '../../engine/check.js';
import { mapByKnownKey } from '../../judge/result-queries.js';
import { type CaseId, caseId } from '../../model/case-id.js';
import type { SourceLocation, Spec } from '../../model/spec.js';
import type { TestCase } from '../../model/test-case.js';
import { terminalText } from '../../report/terminal-text.js';
import type { Subject } from '../../run/run-checks.js';
import { possibleContracts } from '../../run/selected.js';
import { planRun } from '../../runner/plan.js';
import { declaredTests } from '../../specs/declared-tests.js';
import { consistencySpecName, declaredSpecNameOf, routeSpecName } from '../../specs/short-forms.js';
import { fullTestName, type NamedSpec, specTestName } from '../test-names.js';
import { vitePath } from '../vite-path.js';
import type { SelectedFile, TagSet } from './protocol.js';

export interface ListedSpec {
  readonly kind: 'spec' | 'route' | 'consistency item';
  /** The parsed spec. A short form has none, because built-in checks run its tests. */
  readonly spec?: Spec;
  /** The absolute path of the file that declares the spec. */
  readonly file: string;
  readonly at: SourceLocation | undefined;
  readonly name: string;
  readonly tests: readonly { readonly id: CaseId; readonly name: string }[];
}

/** The release is not detected yet, so the first possible contract is used. The seed is empty, because no probe is built here. */
function contextOf({ cluster }: Subject): CheckContext | undefined {
  const [contract] = possibleContracts(cluster);
  return contract && { cluster, contract, seed: '' };
}

function casesOf(subject: Subject): readonly TestCase[] {
  const ctx = contextOf(subject);
  return ctx === undefined ? [] : declaredTests(ctx, subject.checks);
}

/** Returns the checks that apply to the cluster, and test more than its declared tests show. */
export function listChecks(subject: Subject): readonly Check[] {
  const ctx = contextOf(subject);
  const planned = ctx === undefined ? [] : planRun(subject.checks, ctx, undefined, noop).cases;
  return [...new Set(planned.filter(({ test }) => declaredSpecNameOf(subject.cluster, test) === undefined).map(({ check }) => check))];
}

export const countTests = (specs: readonly ListedSpec[]): number => sumBy(specs, ({ tests }) => tests.length);

export const matchesName = ({ namePattern }: Pick<SelectedFile, 'namePattern'>, name: string): boolean =>
  namePattern === undefined || name.search(namePattern) >= 0;

/** Several checks test the same route. To keep the test names distinct, the names for these checks begin with the check's id. */
const CHECKS_NAMED_IN_TESTS = ['latency', 'cost', 'streaming'];

function testName(test: TestCase, spec: NamedSpec): string {
  const { check } = test;
  const name = specTestName(test, spec);
  if (!CHECKS_NAMED_IN_TESTS.includes(check)) return name;
  return test.part === undefined ? `${check} ${name}` : `${check} (${test.part}) ${name}`;
}

/** A spec without tests (its only node is drained) is omitted, because Vitest fails an empty suite. */
export function listSpecs(clusterAndChecks: Subject, declaringFile: string): readonly ListedSpec[] {
  const { cluster } = clusterAndChecks;
  const casesByName = mapByKnownKey(casesOf(clusterAndChecks), (test) => declaredSpecNameOf(cluster, test) ?? '');
  const positions = new Map(cluster.shortForms?.map(({ name, at }) => [name, at]));
  const nameAndTests = (name: string, spec: NamedSpec) => ({
    name: terminalText(name),
    tests: (casesByName.get(name) ?? []).map((test) => ({ id: caseId(test), name: testName(test, spec) })),
  });
  const listShortForm = (kind: ListedSpec['kind'], name: string, identities: readonly string[]) => ({
    ...nameAndTests(name, { identities }),
    kind,
    file: declaringFile,
    at: positions.get(name),
  });
  return [
    ...cluster.routes.map(({ id, identities }) => listShortForm('route', routeSpecName(id), identities)),
    ...cluster.consistency.map(({ id }) => listShortForm('consistency item', consistencySpecName(id), [])),
    ...(cluster.specs ?? []).map(
      (spec): ListedSpec => ({ ...nameAndTests(spec.name, spec), kind: 'spec', spec, file: vitePath(spec.file), at: spec.at }),
    ),
  ].filter(({ tests }) => tests.length > 0);
}

/** Applies Vitest's file, name, tag, line and id filters in advance, so that only selected tests are probed. Returns the remaining specs in file order. */
export function selectTests(
  specs: readonly ListedSpec[],
  files: readonly SelectedFile[],
  deselectedTags: readonly TagSet[] = [],
): readonly ListedSpec[] {
  const passesTagFilter = ({ spec }: ListedSpec): boolean => !deselectedTags.some((tags) => isEqual(tags, spec?.tags ?? []));
  const byFile = groupBy(specs, ({ file }) => file);
  return files.flatMap(({ file, namePattern, lines = [], positions }) => {
    const ofFile = byFile[file] ?? [];
    const chosen = new Set(ofFile.flatMap(({ tests }) => tests).filter((_, position) => positions?.includes(position) ?? true));
    return ofFile.filter(passesTagFilter).flatMap((listed) => {
      const passesLineFilter = lines.length === 0 || lines.some((line) => line === listed.at?.line);
      if (!passesLineFilter) return [];
      const tests = listed.tests.filter((test) => chosen.has(test) && matchesName({ namePattern }, fullTestName(listed.name, test.name)));
      return tests.length === 0 ? [] : [{ ...listed, tests }];
    });
  });
}
