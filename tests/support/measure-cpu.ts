// This set-up file runs before each test file, and notes that file's CPU time for cost-reporter.ts.
import { existsSync, readFileSync } from 'node:fs';
import { sum } from 'es-toolkit';
import { afterAll, TestRunner } from 'vitest';

declare module 'vitest' {
  interface TaskMeta {
    /** Only a file has this. It includes the child processes that have ended, but no process in a container. */
    cpuSeconds?: number;
  }
}

const STAT = '/proc/self/stat';
const TICKS_PER_SECOND = 100;

/** Adds up utime, stime, cutime and cstime, which proc(5) lists as the fields 14 to 17. The name in field 2 may contain spaces. */
function cpuSeconds(): number {
  const stat = readFileSync(STAT, 'utf8');
  const fromThirdField = stat.slice(stat.lastIndexOf(')') + 2).split(' ');
  return sum(fromThirdField.slice(11, 15).map(Number)) / TICKS_PER_SECOND;
}

if (existsSync(STAT)) {
  const before = cpuSeconds();
  const { file } = TestRunner.getCurrentSuite();
  afterAll(() => {
    file.meta.cpuSeconds = cpuSeconds() - before;
  });
}
