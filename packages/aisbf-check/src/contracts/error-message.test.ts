import { expect, it } from 'vitest';
import { innermostMessage, missingNameIn } from './error-message.js';

it.each([
  [`Error code: 400 - {'error': {'message': "Use 'n'.", 'param': None, 'code': 'bad_value'}}`, "Error code: 400 - Use 'n'. (bad_value)"],
  [JSON.stringify({ error: { message: 'Provider failed', metadata: { raw: JSON.stringify({ message: 'No "x".' }) } } }), 'No "x".'],
  ['Error code: 400 - {"error": {"message": "cut o', 'Error code: 400 - {"error": {"message": "cut o'],
  ['Connection error.', 'Connection error.'],
])('the innermost message of %s', (text, message) => {
  expect(innermostMessage(text)).toBe(message);
});

it.each([
  ['Rotation old not found', 'old'],
  ["User provider 'home' not found", 'home'],
  ['Error code: 404 - model x not found', undefined],
])('the name that a node misses in "%s"', (text, name) => {
  expect(missingNameIn(text)).toBe(name);
});
