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

function partsOf(fingerprint: string) {
  const [id = '', ...rest] = fingerprint.split(': ');
  const suspects = rest.join(': ').split(',');
  return { id, suspects, kinds: new Set(suspects.map((suspect) => suspect.split(' ', 1)[0])) };
}

/** True if the finding `whole` says all that `part` says: it is the same, or the same with further suspects of a kind that `part` has. */
export function includesFinding(whole: string, part: string): boolean {
  const [outer, inner] = [partsOf(whole), partsOf(part)];
  return (
    outer.id === inner.id && outer.kinds.size === inner.kinds.size && inner.suspects.every((suspect) => outer.suspects.includes(suspect))
  );
}
