import type { Finding } from './finding.js';

/** Returns a text such as `node n1,provider p1` that identifies the components suspected of a fault, regardless of their order. */
export const suspectsName = (suspects: readonly { readonly factor: string; readonly level: string }[]): string =>
  suspects
    .map(({ factor, level }) => `${factor} ${level}`)
    .toSorted()
    .join();

/**
 * Returns a text that identifies a finding across runs. It depends on the id and the suspects, but not on the evidence. A finding without
 * suspects may name its subject in `about` instead.
 */
export const fingerprintOf = ({ id, culprits, about }: Pick<Finding, 'id' | 'culprits' | 'about'>): string =>
  `${id}: ${about ?? suspectsName(culprits)}`;
