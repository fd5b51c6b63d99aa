import { union } from 'es-toolkit';
import { findDefinition } from '../../diagnose/findings/catalogue.js';
import { isCaseOfIdentity, withIdentity } from '../../model/case-id.js';
import { findingIdIn } from '../../model/fingerprint.js';
import type { TestsOnNodes } from '../tested-again.js';
import type { Components } from './components.js';
import { blamesComponent, type TwoRuns } from './removal.js';
import type { FindingFacts } from './run-facts.js';

// A fault of the nodes or of a store may show only on the requests of a user. It remains when that user leaves the cluster file.

interface Sighting {
  readonly fingerprint: string;
  readonly facts: FindingFacts;
}

type Identity = Components['identities'][number];

/** The account of a global token is its variable. */
const isGlobal = ({ account }: Identity): boolean => account.startsWith('${');

/** The history of earlier versions has no layer, so the definition supplies it. An unexplained failure has none. */
const layerOf = (fingerprint: string) => findDefinition(findingIdIn(fingerprint))?.layer ?? undefined;

const witnessesOf = ({ soleUsers = [], identities }: FindingFacts): readonly string[] => union(soleUsers, identities);

/** Returns the identities that have left the file, and on which a finding showed that blames something else. */
function departedWitnesses({ fingerprint, facts }: Sighting, { earlier, later }: TwoRuns): readonly Identity[] {
  const isUnexplained = !blamesComponent(facts) && layerOf(fingerprint) === undefined;
  if (isUnexplained) return [];
  const isBlamed = (id: string): boolean => facts.suspects.some(({ factor, level }) => factor === 'identity' && level === id);
  const hasLeft = (id: string): boolean => later.identities.every((identity) => identity.id !== id);
  return earlier.identities.filter(({ id }) => witnessesOf(facts).includes(id) && hasLeft(id) && !isBlamed(id));
}

export function hasLostAllWitnesses(sighting: Sighting, runs: TwoRuns): boolean {
  const { length } = departedWitnesses(sighting, runs);
  return length > 0 && length === witnessesOf(sighting.facts).length;
}

/** True if a finding showed only with the tokens of users, and the later run has no such token. Its passes then show no repair. */
export function lacksUser({ fingerprint, facts }: Sighting, { later }: TwoRuns): boolean {
  // A provider never sees the token, and its repair needs a chat with that provider anyway.
  if (facts.soleUsers === undefined || layerOf(fingerprint) === 'provider') return false;
  return later.identities.every((identity) => isGlobal(identity) || later.dashboards?.includes(identity.id));
}

/** A global token needs no database, so it cannot replace a user. */
const successorsOf = (departed: Identity, { later }: TwoRuns): readonly Identity[] =>
  later.identities.filter((identity) => isGlobal(identity) === isGlobal(departed));

/** Returns the passed tests as they count for this finding. The pass of another identity counts as that of a departed one. */
export function withOtherWitnesses(passed: TestsOnNodes, sighting: Sighting, runs: TwoRuns): TestsOnNodes {
  const departed = departedWitnesses(sighting, runs);
  const inherited = departed.flatMap((identity) => {
    const successors = successorsOf(identity, runs);
    const ofSuccessors = passed.filter(({ spec }) => successors.some(({ id }) => isCaseOfIdentity(spec, id)));
    return ofSuccessors.map((test) => ({ ...test, spec: withIdentity(test.spec, identity.id) }));
  });
  // The name of a spec does not say who sent it. If no user is left, a global token did.
  const needsUser = layerOf(sighting.fingerprint) === 'database' && departed.some((identity) => !isGlobal(identity));
  const hasNoUser = runs.later.identities.every(isGlobal);
  const voidSpecs = needsUser && hasNoUser && hasLostAllWitnesses(sighting, runs) ? sighting.facts.specs : [];
  return [...passed.filter(({ spec }) => !voidSpecs.includes(spec)), ...inherited];
}
