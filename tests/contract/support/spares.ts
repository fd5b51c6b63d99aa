import type { NodeSetup, ProviderJson, RotationJson } from '../../../packages/lab/src/files/node-files.js';

/**
 * Providers beside the lab's own, on every node, each for one test to put to rest and leave there: waiting until one of the lab's has rested
 * took most of the suite's time. They have the address of the provider that they are like, so that one fails when that one does.
 */
const LIKE = {
  'rests-by-error': 'gamma',
  'rests-refused': 'gamma',
  'rests-alone': 'gamma',
  'rests-like-alpha': 'alpha',
  'rests-like-beta': 'beta',
  'rests-cached': 'gamma',
  'rests-named': 'gamma',
  'rests-by-stream': 'beta',
  'rests-by-calls': 'gamma',
  'rests-by-embeddings': 'gamma',
} as const;

export type Spare = keyof typeof LIKE;

/** In the order in which nodes list them, after the lab's own. */
export const SPARES: readonly (readonly [id: string, like: string])[] = Object.entries(LIKE);

/** None of them is asked again: on no machine is its rest over while a test still counts on it. */
const REST_SECONDS = 600;

const spare = (id: string, like: ProviderJson): ProviderJson => ({ ...like, id, name: id, default_error_cooldown: REST_SECONDS });

export const withSpares = (setup: NodeSetup): NodeSetup => ({
  ...setup,
  providers: {
    ...setup.providers,
    ...Object.fromEntries(
      SPARES.flatMap(([id, like]) => {
        const known = setup.providers[like];
        return known === undefined ? [] : [[id, spare(id, known)]];
      }),
    ),
  },
});

/** A rotation named as the spare that comes first in it, before one of the lab's own if any. */
export function restingRotation(first: Spare, ...then: readonly string[]): Readonly<Record<string, RotationJson>> {
  const providers = [first, ...then].map((provider_id, index) => ({
    provider_id,
    models: [{ name: 'chat-model', weight: index === 0 ? 10 : 5 }],
  }));
  return { [first]: { model_name: first, providers } };
}
