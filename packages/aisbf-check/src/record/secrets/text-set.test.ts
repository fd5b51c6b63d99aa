import { expect, test } from 'vitest';
import { Redactor } from '../redact.js';
import { CapturedSecrets } from './captured-secrets.js';
import { RequestSecrets } from './request-secrets.js';
import { TextSet } from './text-set.js';

test('finds the longest member at each position, also a short one and one at the end', () => {
  const set = new TextSet(['abcd', 'abcdef', 'ef', 'x']);
  expect(set.replaceIn('abcdef abcde ef abc x abcd', ({ member }) => String(member.length))).toBe('6 4e 2 abc 1 4');
});

function cpuTimeFor(count: number): number {
  const values = Array.from({ length: count }, (_, index) => ({ Key: `uploads/${String(index).padStart(16, 'a')}1.png` }));
  const before = process.cpuUsage();
  const redactor = new Redactor();
  const [secrets, captured] = [new RequestSecrets(redactor), new CapturedSecrets()];
  const redacted = secrets.json({ values, prompt: JSON.stringify(values) });
  for (const secret of secrets.distinct) captured.add(secret, redactor.hide(secret));
  const echoes = [captured.text(values.map(({ Key }) => Key).join()), redactor.text(values.map(({ Key }) => Key).join())];
  const { user, system } = process.cpuUsage(before);
  expect(JSON.stringify([redacted, echoes])).not.toContain('uploads');
  return user + system;
}

test('time grows in proportion to the number of secrets', () => {
  // Quadratic time would give a factor of 256. The constant covers the resolution of the clock.
  expect(cpuTimeFor(3200)).toBeLessThan(64 * cpuTimeFor(200) + 50_000);
});
