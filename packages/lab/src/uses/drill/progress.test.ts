import { expect, test } from 'vitest';
import { Progress, type Step } from './progress.js';

function linesOf(steps: readonly Step[], stepMs: number): readonly string[] {
  const lines: string[] = [];
  const progress = new Progress(
    steps,
    'fake',
    (line) => lines.push(line),
    () => lines.length * stepMs,
  );
  for (const { kind } of steps) progress.begin(kind);
  return lines;
}

const times = (length: number, kind: Step['kind']): readonly Step[] => Array.from({ length }, () => ({ kind, specs: 4 }));

test.each([100, 200, 300])('no estimate is repeated over many steps of %i ms', (stepMs) => {
  const lines = linesOf([...times(13, 'provider'), ...times(13, 'symptom')], stepMs);
  const estimates = lines.flatMap((line) => /about (.*) left/.exec(line)?.[1] ?? []);
  expect(lines).toHaveLength(26);
  expect(lines[0]).toBe('[1/26] provider (about 24 s left)');
  expect(estimates.filter((estimate, index) => estimate === estimates[index - 1])).toEqual([]);
});
