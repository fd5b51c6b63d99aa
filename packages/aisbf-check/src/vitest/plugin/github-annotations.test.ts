import { expect, test, vi } from 'vitest';
import { mergeAnnotations } from './github-annotations.js';

const annotation = (file: string, name: string): string => `\n::error file=${file},title=${file} > ${name},line=1::wrong`;

test('a failed spec gets one annotation, and other output stays as it is', () => {
  const log = vi.fn();
  const logger = { log };
  mergeAnnotations(logger);
  const kept = ['text', 7, annotation('a.yaml', 'a > on n1'), annotation('a.yaml', 'b > on n1'), annotation('own.test.ts', 'a > on n2')];
  for (const line of [...kept, annotation('a.yaml', 'a > on n2'), annotation('a.yaml', 'finding%3A a fails')]) logger.log(line);
  expect(log.mock.calls.flat()).toEqual(kept);
});
