import { expect, onTestFinished, test, vi } from 'vitest';
import { runSpecs } from './scripted-cluster.js';

test('a duration beyond 32 bits overflows no timer', async () => {
  const emitWarning = vi.spyOn(process, 'emitWarning');
  onTestFinished(() => emitWarning.mockRestore());
  const limits = ['connect', 'headers', 'body', 'request'].map((name) => `${name}TimeoutMs: 9999999999`);
  const specs = `
- { name: a, request: GET /a, timeoutMs: 9999999999 }
- { name: b, request: GET /b, expect: { maxLatencyMs: 2147483647 } }
- { name: c, request: GET /c }`;
  const { exitCode } = await runSpecs(specs, () => ({}), { clusterKeys: `limits: { ${limits.join(', ')} }` });
  expect(emitWarning.mock.calls.flat()).not.toContain('TimeoutOverflowWarning');
  expect(exitCode).toBe(0);
});
