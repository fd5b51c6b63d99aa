import { writeFileSync } from 'node:fs';
import type { Plugin } from 'vitest/config';
import type { TestModule, TestState } from 'vitest/node';

const NAME = 'count-tests';

const testsOf = (module: TestModule, state?: TestState) => [...module.children.allTests(state)];

/** A file counts as one failure if it failed outside its tests, or if Vitest collected no test from it. */
const isBroken = (module: TestModule): boolean =>
  testsOf(module).length === 0 || (module.state() === 'failed' && testsOf(module, 'failed').length === 0);

function countsOf(modules: readonly TestModule[]) {
  const count = (state: TestState) => modules.flatMap((module) => testsOf(module, state)).length;
  return {
    passed: count('passed'),
    failed: count('failed') + modules.filter(isBroken).length,
    skipped: count('skipped') + count('pending'),
  };
}

/** Writes the counts for the last line of `npm test`. It is a plugin, because `--reporter` replaces the reporters of the configuration. */
export const countTests = (file: string): Plugin => ({
  name: NAME,
  configureVitest({ vitest }) {
    const { reporters } = vitest.config;
    // Vitest calls this hook once for each project.
    if (reporters.some((other) => 'name' in other && other.name === NAME)) return;
    const reporter = {
      name: NAME,
      onTestRunEnd: (modules: readonly TestModule[]) => writeFileSync(file, JSON.stringify(countsOf(modules))),
    };
    reporters.push(reporter);
  },
});
