import type { Contract, EndpointId } from '../../../contracts/contract.js';
import type { SqlValue } from '../../../model/probe-request.js';

/** The credentials with which an item is read. `global` means the first global identity that the probed node accepts. */
export type Reader = { readonly kind: 'nobody' } | { readonly kind: 'global' } | { readonly kind: 'identity'; readonly id: string };

interface Item {
  readonly id: string;
  readonly path: string;
  /** The JMESPath expression that selects the part to compare. */
  readonly project: string;
  /** `agree`: all nodes return the same. `equal`: each returns `value`. `rows`: each returns what `sql` selects. */
  readonly expect: 'agree' | 'equal' | 'rows';
  readonly value?: string;
  readonly sql?: string;
}

/** Something that a built-in check compares between nodes. It may name the endpoint whose schema the response must match. */
export interface AgreementItem {
  readonly item: Item;
  readonly reader: Reader;
  readonly endpoint?: EndpointId;
  /** Values bound in the item's `sql`. */
  readonly params?: readonly SqlValue[];
}

/** The order of a rotation's members in the configuration files does not matter. */
const SORTED_MEMBERS =
  "sort_by([1].models[*].{provider: provider_id, model: name, weight: weight}, &join('/', [provider, model, to_string(weight)]))";

/**
 * Response ids and timestamps may differ between nodes, so each JMESPath expression (`project`) keeps only what clients depend on.
 * `from_items(items(@)[*].[[0], X])` maps each value of an object to X. There `[0]` is the key and `[1]` the value.
 */
const BUILT_IN: readonly { readonly id: string; readonly endpoint: EndpointId; readonly project: string }[] = [
  { id: 'root', endpoint: 'root', project: '{providers: sort(providers), rotations: sort(rotations), autoselect: sort(autoselect)}' },
  { id: 'providers', endpoint: 'providers', project: 'providers' },
  { id: 'rotations', endpoint: 'rotations', project: `from_items(items(@)[*].[[0], ${SORTED_MEMBERS}])` },
  {
    id: 'autoselects',
    endpoint: 'autoselects',
    project: 'from_items(items(@)[*].[[0], {fallback: [1].fallback, models: sort([1].available_models[*].model_id)}])',
  },
  { id: 'models', endpoint: 'models', project: 'sort(data[*].id)' },
  { id: 'version', endpoint: 'version', project: 'version' },
];

/** Returns the items that the check `same-inventory` compares. */
export function builtInItems(contract: Contract): readonly AgreementItem[] {
  return BUILT_IN.map(({ id, endpoint, project }) => {
    const { path, auth } = contract.endpoints[endpoint];
    const item: Item = { id, path, project, expect: 'agree' };
    return { item, reader: { kind: auth === 'open' ? 'nobody' : 'global' }, endpoint };
  });
}
