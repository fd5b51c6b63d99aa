import type { NodeSetup, ProviderJson, RotationJson } from '../../../packages/lab/src/generated-files/node-files.js';

/**
 * Spare providers that are added on every node. Each is for one test, which puts it into cooldown and leaves it there, because waiting for
 * cooldowns to end took most of the suite's time. A spare has the address of the lab's provider that it copies, so both fail together.
 */
const COPIED_PROVIDERS = {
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

export type Spare = keyof typeof COPIED_PROVIDERS;

/** The spares in the order in which nodes list them, after the lab's own providers. */
export const SPARES: readonly (readonly [id: string, like: string])[] = Object.entries(COPIED_PROVIDERS);

/** The cooldown is long enough that it cannot end on any machine while a test relies on it. */
const COOLDOWN_SECONDS = 600;

const spare = (id: string, like: ProviderJson): ProviderJson => ({ ...like, id, name: id, default_error_cooldown: COOLDOWN_SECONDS });

export const withSpares = (setup: NodeSetup): NodeSetup => ({
  ...setup,
  providers: {
    ...setup.providers,
    ...Object.fromEntries(
      SPARES.flatMap(([id, like]) => {
        const original = setup.providers[like];
        return original === undefined ? [] : [[id, spare(id, original)]];
      }),
    ),
  },
});

/** Returns a rotation that is named after its first member, a spare. The providers in `then` follow with a lower weight. */
export function rotationWithSpare(first: Spare, ...then: readonly string[]): Readonly<Record<string, RotationJson>> {
  const providers = [first, ...then].map((provider_id, index) => ({
    provider_id,
    models: [{ name: 'chat-model', weight: index === 0 ? 10 : 5 }],
  }));
  return { [first]: { model_name: first, providers } };
}
