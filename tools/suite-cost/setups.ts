export const PROVIDERS = ['oak', 'elm', 'fir'];

/** A route, and how a team's cluster file and specs use it. */
export interface Setup {
  /** The weight of each member, in the order of `PROVIDERS`. */
  readonly weights: readonly number[];
  /** With equal model names, a response does not show which member wrote it. */
  readonly hasEqualNames?: true;
  readonly hasBalancer?: false;
  readonly hasGlobalToken?: false;
  /** Further fields of each chat. */
  readonly chat?: object;
}

const WITH_SPARE = [10, 5];

export const SETUPS: Readonly<Record<string, Setup>> = {
  spare: { weights: WITH_SPARE },
  'no-balancer': { weights: WITH_SPARE, hasBalancer: false },
  'equal-names': { weights: WITH_SPARE, hasEqualNames: true },
  streams: { weights: WITH_SPARE, chat: { stream: true } },
  turns: { weights: [10, 10, 10] },
  autoselect: { weights: WITH_SPARE, chat: { model: 'autoselect/desk' } },
  'no-global-token': { weights: WITH_SPARE, hasGlobalToken: false },
};

/** Returns the nodes' configuration files by their names. */
export function aisbfFilesOf({ weights, hasEqualNames }: Setup): Readonly<Record<string, object>> {
  const modelOf = (id: string): string => (hasEqualNames ? 'large' : `${id}-large`);
  const providers = PROVIDERS.map((id) => [
    id,
    {
      id,
      name: id,
      type: 'kilo',
      endpoint: `https://${id}.invalid/v1`,
      api_key_required: true,
      api_key: 'set-on-deploy',
      models: [{ name: modelOf(id) }],
    },
  ]);
  const members = PROVIDERS.slice(0, weights.length).map((id, index) => ({
    provider_id: id,
    models: [{ name: modelOf(id), weight: weights[index] }],
  }));
  const choice = { model_id: 'shop', description: 'Every request' };
  return {
    'providers.json': { providers: Object.fromEntries(providers) },
    'rotations.json': { rotations: { shop: { model_name: 'shop', providers: members } } },
    'autoselect.json': {
      desk: {
        model_name: 'desk',
        description: 'The help desk',
        selection_model: `fir/${modelOf('fir')}`,
        fallback: 'shop',
        available_models: [choice],
      },
    },
  };
}
