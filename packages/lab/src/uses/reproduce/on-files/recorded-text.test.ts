import { expect, test } from 'vitest';
import { answered } from '../../../../../aisbf-check/testing/checks/outcomes.js';
import { type Edit, http, instead } from '../../../../../aisbf-check/testing/stored/edits.js';
import { runOf, specFailsOn } from '../../../../../aisbf-check/testing/stored/incidents.js';
import { isSpecCase, isUnsent } from '../spec-failures.js';
import { recordedLines } from './recorded-text.js';

const chatsOf = (node: string, areSpecs: boolean): Parameters<typeof instead>[0] => {
  const isChat = http({ node, chat: true });
  return (request, stored) => isChat(request, stored) && (request.step !== undefined) === areSpecs;
};
const withheldOn = (node: string): Edit => instead(chatsOf(node, true), { kind: 'withheld', because: 'would-trip-cooldown', detail: '' });
const oldKeyOn = (node: string): Edit => instead(chatsOf(node, false), answered(500, { detail: 'Error code: 401 - The key has expired' }));

function linesFor(...edits: readonly Edit[]): readonly string[] {
  const { view } = runOf({ edits, checks: ['specs', 'route-matrix'] });
  const tests = view.cases.filter(isSpecCase);
  expect(tests.some(isUnsent)).toBe(true);
  return recordedLines(view, tests);
}

test('a withheld spec gets the error of the chat that failed before it', () => {
  expect(linesFor(oldKeyOn('aisbf-2'), withheldOn('aisbf-2'))).toEqual([
    expect.stringMatching(/^on aisbf-2: .*401 - The key has expired$/),
  ]);
});

test('a spec that was sent keeps its own error, which is not repeated for a withheld one', () => {
  expect(linesFor(specFailsOn({ node: 'aisbf-1' }), withheldOn('aisbf-2'))).toEqual([
    expect.stringMatching(/^on aisbf-1: expected .*No tea/),
  ]);
});
