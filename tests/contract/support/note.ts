import { expect, TestRunner } from 'vitest';
import { knownReleases } from '../../../packages/fake-aisbf/src/conformance/releases.js';
import type { Subject } from './subject.js';

declare module 'vitest' {
  interface TaskMeta {
    /** The observed behaviour of a node, for the table of releases (`npm run update -- contracts`). */
    noted?: Noted;
  }
}

export interface Noted {
  /** The id of the behaviour, if `contract verify` probes it too. */
  readonly id?: string;
  readonly seen: string;
}

const releases = knownReleases();

const currentTest = () => {
  const test = TestRunner.getCurrentTest();
  if (test === undefined) throw new Error('a note is made within a test');
  return test;
};

/** Returns the names of the suites around a test, below the suite that names the kind of node, as `scripts/contracts-table.mjs` does. */
function topicOf(test: ReturnType<typeof currentTest>): string {
  const names: string[] = [];
  for (let { suite } = test; suite !== undefined && !suite.name.startsWith('kept by '); suite = suite.suite) names.unshift(suite.name);
  return names.join(', ');
}

/** Records the observed behaviour in Vitest's JSON report, from which `npm run update -- contracts` writes `releases/VERSION.json`. */
export function note(noted: Noted): void {
  currentTest().meta.noted = noted;
}

/**
 * Records a behaviour that only this suite probes, and asserts that it equals the one in `releases/VERSION.json`. The suite name and the
 * test title are the keys in that file.
 */
export function noteAndCompare({ name }: Subject, seen: string): void {
  note({ seen });
  const test = currentTest();
  const release = releases.find((one) => one.name === name);
  expect(seen, `what releases/${name}.json holds`).toBe(release?.suite[topicOf(test)]?.[test.name]);
}
