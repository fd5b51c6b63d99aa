import { lookup } from 'node:dns/promises';
import { isIP } from 'node:net';
import { performance } from 'node:perf_hooks';
import { describeThrown } from '../error-codes.js';

export interface Resolution {
  readonly name: string;
  /** The order has no meaning. The list is empty if the lookup failed. */
  readonly addresses: readonly string[];
  readonly ms: number;
  readonly problem?: string;
}

/** Resolves a host name and times the lookup. An IP address is returned as it is. */
export async function resolveName(name: string): Promise<Resolution> {
  if (isIP(name) !== 0) return { name, addresses: [name], ms: 0 };
  const started = performance.now();
  const elapsedMs = (): number => Math.round(performance.now() - started);
  try {
    const found = await lookup(name, { all: true });
    return { name, addresses: [...new Set(found.map(({ address }) => address))].toSorted(), ms: elapsedMs() };
  } catch (error) {
    return { name, addresses: [], ms: elapsedMs(), problem: describeThrown(error) };
  }
}
