import { expect, test } from 'vitest';
import { chat, get, node } from '../../../testing/probe/requests.js';
import { Opening } from './opening.js';

const read = get(node('a'), '/');
const direct = chat(node('a'), 'direct', ['alpha']);
const costly = [{ ...read, bodyBytes: 2_000_000 }, chat({ kind: 'balancer' }, 'direct', ['alpha']), chat(node('a'), 'rotation', ['alpha'])];

test('costly probes wait until small reads and direct chats have ended, and only once', () => {
  const opening = new Opening();
  expect(opening.admit([...costly, read, direct], [])).toEqual([read, direct]);
  expect(opening.admit(costly, [direct])).toEqual([]);
  expect(opening.admit(costly, [])).toEqual(costly);
  expect(opening.admit([...costly, read], [direct])).toEqual([...costly, read]);
});
