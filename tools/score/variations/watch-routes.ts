import { summarizeReply } from '../../../packages/lab/src/faults/observe/chat.js';
import type { Lab } from '../../../packages/lab/src/model/lab.js';
import type { Reply } from '../../../packages/lab/src/support/send.js';
import type { SpecRoute } from '../../../packages/lab/src/topology/spec.js';
import { callRoute, clusterEntryAddress, isAnswer } from '../../../packages/lab/src/variations/proofs/application.js';

/** The lab's providers name themselves in their text, unless a dialect leaves it empty. */
const providerOf = ({ text }: Reply): string => /hello from (\S+)/.exec(text)?.[1] ?? 'a provider';

/**
 * Calls each route, and returns a function that calls them again and describes those that no longer reach the same provider.
 * The chats go straight to a node, and its own 429 does not count, because the run and this application share their address and tokens.
 */
export async function watchRoutes(lab: Lab): Promise<() => Promise<readonly string[]>> {
  const [node] = lab.nodes;
  const address = node === undefined ? clusterEntryAddress(lab) : { url: `http://${node.own.host}:${node.own.port}` };
  const providersBefore = new Map<SpecRoute, string>();
  for (const route of lab.spec.routes) {
    const reply = await callRoute(lab, address, route);
    if (isAnswer(reply)) providersBefore.set(route, providerOf(reply));
  }
  return async () => {
    const changes: string[] = [];
    for (const [route, before] of providersBefore) {
      const reply = await callRoute(lab, address, route);
      const after = isAnswer(reply) ? providerOf(reply) : summarizeReply(reply);
      if (after !== before && reply.status !== 429)
        changes.push(`"${route.id}" reached ${before} before the run, and gets ${after} after it`);
    }
    return changes;
  };
}
