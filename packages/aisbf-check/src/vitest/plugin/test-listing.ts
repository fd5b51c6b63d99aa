import type { TestCase, Vitest } from 'vitest/node';

interface TestPrinter {
  printTestCase(moduleState: unknown, test: TestCase): void;
}

const isTestPrinter = (reporter: unknown): reporter is TestPrinter =>
  typeof reporter === 'object' && reporter !== null && 'printTestCase' in reporter;

/**
 * Vitest lists each slow test, and every chat is one. All files share its threshold, so that is lifted only while our tests are printed.
 * It also lists every test of a file that was saved, although one notice counts the unchanged specs.
 */
export function shortenTestListing(reporters: readonly unknown[], { config }: Vitest, specFiles: ReadonlySet<string>): void {
  for (const printer of reporters.filter(isTestPrinter)) {
    const printTestCase = printer.printTestCase.bind(printer);
    printer.printTestCase = (moduleState, test) => {
      if (test.meta().isUnchanged === true) return;
      const { slowTestThreshold } = config;
      if (specFiles.has(test.module.moduleId)) config.slowTestThreshold = Number.POSITIVE_INFINITY;
      printTestCase(moduleState, test);
      config.slowTestThreshold = slowTestThreshold;
    };
  }
}
