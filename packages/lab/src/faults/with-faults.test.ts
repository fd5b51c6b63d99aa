import { expect, test } from 'vitest';
import type { TargetedFault } from './targeted-fault.js';
import { assertFaultIsActive } from './with-faults.js';

const timeout = new Error('Headers Timeout Error');
const faultWith = (id: string, prove: TargetedFault['prove']) => ({ id, prove }) as TargetedFault;
const hanging = faultWith('balancer-hangs', async () => ({ inForce: true, seen: 'no response' }));
const timedOut = faultWith('balancer-slow', () => Promise.reject(timeout));

test('a proof that throws behind an earlier fault names that fault', async () => {
  await expect(assertFaultIsActive(timedOut, [hanging])).rejects.toMatchObject({
    message: expect.stringMatching(/^Failed to inject balancer-slow: .*Headers Timeout Error\. Please revert balancer-hangs/),
    cause: timeout,
  });
});

test("the error of a single fault's proof stays as it is", async () => {
  await expect(assertFaultIsActive(timedOut)).rejects.toBe(timeout);
});
