import { usualRouteChatCost } from '../../../engine/chat/chat-cases.js';
import type { Estimate } from '../../../engine/check.js';
import { chatsFor } from '../../../engine/cost-parts.js';
import { specRouteTo } from '../../../engine/declared-routes.js';
import { concurrentClients } from './clients.js';
import { CHATS_PER_CLIENT } from './marked-chats.js';

export const isolationCost: Estimate = ({ node }, ctx) => {
  // The test cases without a node compare chats of other checks.
  if (node === undefined) return [];
  const purpose = 'concurrent users get their own answers';
  const clients = concurrentClients(ctx);
  const controls = clients
    .filter(({ model }) => specRouteTo(ctx, model) !== undefined)
    .map(({ identity, route }) => ({ ...usualRouteChatCost({ node, identity: identity.id, route }), purpose }));
  return [chatsFor(purpose, clients.length * CHATS_PER_CLIENT), ...controls];
};
