import type { Cluster } from '../cluster-file/cluster.js';
import { type CaseId, caseId } from '../model/case-id.js';
import { plural } from '../model/plural.js';
import type { TestCase } from '../model/test-case.js';
import type { ResultStatus } from '../model/test-result.js';
import { declaredSpecNameOf } from '../specs/short-forms.js';

/** The test cases of one spec, or of one test. */
export interface CaseGroup {
  planned: number;
  ended: number;
  passed: number;
  readonly failed: TestCase[];
}

interface NamedGroup {
  readonly name: string;
  readonly group: CaseGroup;
}

interface TallyOptions {
  /** True counts all test cases of a built-in check as one test, as Vitest lists them. */
  readonly groupsChecks?: boolean;
  readonly onChange?: (() => void) | undefined;
  readonly onSpecChange?: (name: string, group: CaseGroup) => void;
}

function addPlanned(groups: Map<string, CaseGroup>, name: string): CaseGroup {
  const group = groups.get(name) ?? { planned: 0, ended: 0, passed: 0, failed: [] };
  groups.set(name, group);
  group.planned += 1;
  return group;
}

/** Counts the results of a run in progress. Waivers and the baseline are not applied yet. */
export class TestTally {
  /** The key is the name of a spec or of a short form. */
  readonly specs = new Map<string, CaseGroup>();
  readonly #tests = new Map<string, CaseGroup>();
  readonly #groupsOfOpenCase = new Map<CaseId, { readonly shown: CaseGroup; readonly spec: NamedGroup | undefined }>();
  readonly #known = new Set<CaseId>();
  readonly #endedTests = new Set<CaseGroup>();
  readonly #failedTests = new Set<CaseGroup>();

  constructor(readonly options: TallyOptions = {}) {}

  planned(cluster: Cluster, testCases: readonly TestCase[]): void {
    for (const test of testCases) {
      const id = caseId(test);
      if (this.#known.has(id)) continue;
      this.#known.add(id);
      const name = declaredSpecNameOf(cluster, test);
      const shown = addPlanned(this.#tests, this.options.groupsChecks && name === undefined ? test.check : id);
      this.#endedTests.delete(shown);
      const spec = name === undefined ? undefined : { name, group: addPlanned(this.specs, name) };
      this.#groupsOfOpenCase.set(id, { shown, spec });
      if (spec !== undefined) this.options.onSpecChange?.(spec.name, spec.group);
    }
    this.options.onChange?.();
  }

  /** A quick run may judge a test case twice. Its first result counts. */
  ended(test: TestCase, status: ResultStatus): void {
    const id = caseId(test);
    const { shown, spec } = this.#groupsOfOpenCase.get(id) ?? {};
    if (shown === undefined) return;
    this.#groupsOfOpenCase.delete(id);
    for (const group of spec === undefined ? [shown] : [shown, spec.group]) {
      group.ended += 1;
      if (status === 'pass') group.passed += 1;
      if (status === 'fail') group.failed.push(test);
    }
    if (shown.ended === shown.planned) this.#endedTests.add(shown);
    // The diagnosis withdraws some failures of built-in checks, so those show only as findings.
    if (status === 'fail' && spec !== undefined) this.#failedTests.add(shown);
    if (spec !== undefined) this.options.onSpecChange?.(spec.name, spec.group);
    this.options.onChange?.();
  }

  /** Returns a text such as `12 of 80 tests ended, 3 failed`, or undefined until the run has its plan. */
  get text(): string | undefined {
    if (this.#tests.size === 0) return undefined;
    const failed = this.#failedTests.size === 0 ? '' : `, ${this.#failedTests.size} failed`;
    return `${this.#endedTests.size} of ${plural(this.#tests.size, 'test')} ended${failed}`;
  }
}
