import { join, resolve } from 'node:path';
import type { FaultId } from 'aisbf-check/lab';
import { expect } from 'vitest';
import { allFaults } from '../../../packages/lab/src/faults/registry.js';
import { walkThrough } from '../walk-through.js';

export const checkout = resolve(process.env['AISBF_CHECK_CHECKOUT'] ?? join(import.meta.dirname, '../../..'));

/** An incident has a dozen runs, which a busy machine may not finish within the usual limit. */
export const INCIDENT_LIMIT = { timeout: 1_200_000 };

export async function expectGoodEnd(faultId: FaultId, nodeKind: 'fake' | 'real'): Promise<void> {
  const fault = allFaults.find(({ id }) => id === faultId) ?? expect.unreachable(`the lab lacks ${faultId}`);
  expect(await walkThrough(fault, { checkout, nodeKind, observeMs: 0 })).toEqual({ gate: 1, unmet: [] });
}
