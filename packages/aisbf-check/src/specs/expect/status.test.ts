import { expect, it } from 'vitest';
import { answered } from '../../../testing/checks/outcomes.js';
import { simulate } from '../../../testing/specs/simulate.js';

it.each([
  ['uvicorn', 'application/json', 'pass'],
  ['nginx', 'text/html', 'fail'],
])('only a node can refuse a chat with 404: from %s as %s, the result is %s', (server, contentType, status) => {
  const notFound = answered(404, { detail: 'Not found' }, { headers: { server, 'content-type': contentType } });
  const { result } = simulate('as: alice, chat: { model: alpha/m, prompt: hi }, expect: { refused: true }', ({ step }) => step && notFound);
  expect(result.status).toBe(status);
});
