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

export const findingIdIn = (fingerprint: string): string => partsOf(fingerprint).id;

/** The nodes of a DNS name are all called alike, so their number counts. */
function hasAll(suspects: readonly string[], wanted: readonly string[]): boolean {
  const count = (list: readonly string[], name: string): number => list.filter((other) => other === name).length;
  return wanted.every((name) => count(suspects, name) >= count(wanted, name));
}

/** True if the finding `whole` says all that `part` says: it is the same, or the same with further suspects of a kind that `part` has. */
export function includesFinding(whole: string, part: string): boolean {
  const [outer, inner] = [partsOf(whole), partsOf(part)];
  return outer.id === inner.id && outer.kinds.size === inner.kinds.size && hasAll(outer.suspects, inner.suspects);
}

/** A finding as other runs know it. */
interface Identified extends Pick<Finding, 'replaces'> {
  readonly fingerprint: string;
}

export const identify = (finding: Finding): Identified => ({ fingerprint: fingerprintOf(finding), replaces: finding.replaces ?? [] });

/** True if a finding includes the other one, or has replaced it. */
export const standsFor = ({ fingerprint, replaces = [] }: Identified, other: string): boolean =>
  [fingerprint, ...replaces].some((whole) => includesFinding(whole, other));

/** Returns the known findings that together say all that this one does. It returns none if this one says something new. */
export function knownFormsOf<Known extends Identified>(
  { fingerprint, replaces = [] }: Identified,
  known: readonly Known[],
): readonly Known[] {
  const formsOf = (wanted: string, among: readonly Known[]): readonly Known[] => {
    const whole = among.find((one) => one.fingerprint === wanted) ?? among.find((one) => standsFor(one, wanted));
    if (whole !== undefined) return [whole];
    const parts = among.filter((one) => includesFinding(wanted, one.fingerprint));
    return hasAll(
      parts.flatMap((part) => partsOf(part.fingerprint).suspects),
      partsOf(wanted).suspects,
    )
      ? parts
      : [];
  };
  // The same finding about another suspect is another failure, even if both replaced the same vaguer finding.
  const related = known.filter(
    (one) => partsOf(one.fingerprint).id !== partsOf(fingerprint).id || standsFor({ fingerprint, replaces }, one.fingerprint),
  );
  const [own, ofReplaced] = [formsOf(fingerprint, known), replaces.map((replaced) => formsOf(replaced, related))];
  return own.length > 0 || ofReplaced.every((forms) => forms.length > 0) ? [...new Set([...own, ...ofReplaced.flat()])] : [];
}
