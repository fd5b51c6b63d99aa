import { seededRandom } from './seeded-random.js';
import type { LabSpec } from './spec.js';

function shuffled<T>(items: readonly T[], random: () => number): T[] {
  return items
    .map((item) => ({ item, rank: random() }))
    .sort((left, right) => left.rank - right.rank)
    .map(({ item }) => item);
}

const SYLLABLES = ['ba', 'ce', 'di', 'fo', 'gu', 'ha', 'je', 'ki', 'lo', 'mu', 'na', 'pe', 'ri', 'so', 'tu', 'va', 'we', 'xi', 'zo'];
const SYLLABLES_PER_NAME = 4;

/** Creates a generator of unique names. Each begins with a letter, so that a fault can change the case of a username. */
function createNameGenerator(random: () => number): () => string {
  const randomSyllable = () => SYLLABLES[Math.floor(random() * SYLLABLES.length)];
  const used = new Set<string>();
  return () => {
    for (;;) {
      const word = Array.from({ length: SYLLABLES_PER_NAME }, randomSyllable).join('');
      if (used.has(word)) continue;
      used.add(word);
      return word;
    }
  };
}

/**
 * Gives a lab's nodes, identities, usernames and routes random names and a random order. Their ids stay, so faults keep their targets.
 */
export function randomizeNames(spec: LabSpec, seed: number): LabSpec {
  const random = seededRandom(seed);
  const nextName = createNameGenerator(random);
  return {
    ...spec,
    nodes: spec.nodes.map((node) => ({ ...node, name: nextName() })),
    identities: spec.identities.map((identity) =>
      identity.username === undefined ? { ...identity, name: nextName() } : { ...identity, name: nextName(), username: nextName() },
    ),
    routes: spec.routes.map((route) => ({ ...route, name: nextName(), identities: shuffled(route.identities, random) })),
    order: {
      nodes: shuffled(spec.nodes, random).map(({ id }) => id),
      identities: shuffled(spec.identities, random).map(({ id }) => id),
      routes: shuffled(spec.routes, random).map(({ id }) => id),
    },
  };
}
