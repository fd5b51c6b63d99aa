import { expect, test } from 'vitest';
import { FirstTokenTimer } from './first-token.js';

const chunk = (delta: object, id = 'c'): string => `data: ${JSON.stringify({ id, choices: [{ delta }] })}\n\n`;
const ROLE = chunk({ role: 'assistant', content: '' });
const TOKEN = chunk({ content: 'he' });

test.each([
  ['shares a read with the role', [ROLE + TOKEN, TOKEN], 0],
  ['follows a keep-alive', [': ping\n\n', TOKEN, TOKEN], 1],
  ['follows 300 empty chunks', [...Array<string>(300).fill(ROLE), TOKEN, TOKEN], 300],
  ['follows the failover banner', [chunk({ content: 'Switched' }, 'failover-1'), TOKEN, TOKEN], 1],
  ['is split over two reads', [TOKEN.slice(0, 9), TOKEN.slice(9), TOKEN], 1],
  ['is a tool call', [ROLE, chunk({ tool_calls: [{ index: 0 }] }), TOKEN], 1],
  ['has CR as its line ending', [TOKEN.replaceAll('\n', '\r'), TOKEN], 0],
  ['never comes', [ROLE, ROLE, ROLE], 2],
])('a first token that %s is timed by its bytes', (_, reads, expectedMs) => {
  const timer = new FirstTokenTimer();
  for (const [atMs, text] of reads.entries()) timer.add(Buffer.from(text), atMs);
  expect(timer.arrivalMs).toBe(expectedMs);
});
