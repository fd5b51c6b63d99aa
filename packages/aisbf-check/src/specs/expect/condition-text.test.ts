import { expect, test } from 'vitest';
import { WHOLE_BODY } from '../../model/spec.js';
import { conditionText } from './condition-text.js';

test.each([
  [{ kind: 'sameOnAllNodes', expression: WHOLE_BODY }, 'the body to be the same on all nodes'],
  [{ kind: 'sameOnAllNodes', expression: 'data[].id' }, 'data[].id to be the same on all nodes'],
  [{ kind: 'json', expression: WHOLE_BODY, matcher: { exists: true } }, 'the body to '],
  [{ kind: 'contentJson', expression: WHOLE_BODY, matcher: { exists: true } }, 'the JSON of the content to '],
] as const)('words %j without the sign for the whole body', (expected, start) => {
  expect(conditionText(expected).slice(0, start.length)).toBe(start);
});
