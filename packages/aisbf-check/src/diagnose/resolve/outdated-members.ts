import { union } from 'es-toolkit';
import type { RunView } from '../../judge/run-view.js';
import { nodeListings } from '../facts/node-listings.js';
import { failuresAt } from '../facts/provider-failures.js';
import { completedModelsOf } from '../facts/provider-models.js';

/**
 * Returns the nodes whose rotations name a model that fails at this provider. It returns none unless that accounts for each of its failures.
 * @example Only `aisbf-3` still has `beta/v1` in a rotation. Its chats get 404, and those with `beta/v2` complete. The result is `aisbf-3`.
 */
export function nodesWithFailingMember(view: RunView, provider: string): readonly string[] {
  let nodes: readonly string[] = [];
  for (const { model, node, chat } of failuresAt(view, provider)) {
    if (model === undefined || completedModelsOf(view, provider).includes(model)) return [];
    const naming = nodeListings(view)
      .filter(({ rotations }) => [...rotations.values()].flat().some((member) => member.provider === provider && member.model === model))
      .map((listings) => listings.node);
    // A control chat is repeated on the other nodes. A declared chat that fails there needs the model whatever the rotations say.
    const isDeclared = chat.request.step !== undefined || chat.request.chat?.declared !== undefined;
    if (naming.length === 0 || (isDeclared && node !== undefined && !naming.includes(node))) return [];
    nodes = union(nodes, naming);
  }
  return nodes;
}
