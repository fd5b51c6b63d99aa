import { describe, expect, it } from 'vitest';
import { namesIn, wordFilter } from './word-filter.js';

const filter = () =>
  wordFilter(new Set(['http', 'access', 'denied', 'for', 'user', 'rotation', 'id', 'invalid', 'token']), new Set(['aisbf-3', 'jane-doe']));

describe('what an export keeps of a text', () => {
  it.each([
    ['Access denied for user', 'Access denied for user'],
    ['rotation_id of aisbf-3', 'rotation_id x1 aisbf-3'],
    ['jane-doe is no jane', 'jane-doe x1 x2 x3'],
    ['error 1045 at 10:00', 'x1 1045 x2 10:00'],
    ['2026-12-21T07:46:26.123Z', '2026-12-21T07:46:26.123Z'],
  ])('%s', (text, kept) => {
    expect(filter().text(text)).toBe(kept);
  });

  it.each([
    ['an address', 'http://10.0.0.3:8080/user', 'http://x1.invalid/user'],
    ['an address without a scheme', 'denied 10.0.0.3', 'denied x1'],
    ['an IPv6 address', 'http://[fd00::12]:80/', 'http://x1.invalid/'],
    ['a mail address of allowed words', 'user@access.id', 'x1'],
    ['a card number', 'token 4111 1111 1111 1111', 'token x1'],
    ['a telephone number', '+49 170 1234567', '+x1'],
    ['a secret that begins with an allowed word', 'token-Zk3vQ9', 'x1'],
  ])('%s is replaced', (_, text, left) => {
    expect(filter().text(text)).toBe(left);
  });

  it('keeps equal words equal, and different ones different', () => {
    const { text, whole, replaced } = filter();
    expect([text('anna'), text('bert anna'), whole('a whole text'), whole('a whole text')]).toEqual(['x1', 'x2 x1', 'x3', 'x3']);
    expect(replaced()).toBe(3);
  });

  it('does not treat an address as a name', () => {
    expect(namesIn('GET http://mysql.internal/x of aisbf-1 at 10.0.0.3')).toEqual(['GET', 'http', 'x', 'of', 'aisbf-1', 'at']);
  });
});
