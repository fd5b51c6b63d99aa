import { hostOf } from '../../cluster-file/dns-names.js';
import { omitUndefined } from '../../model/omit-undefined.js';
import { plural } from '../../model/plural.js';
import type { DialogContext } from './dialog-context.js';
import type { DiscoveredNode } from './discovery/observations.js';
import { machineCountOf } from './dns-entries.js';
import { nodeLine } from './messages.js';
import { type EnteredNode, parseNodeList } from './node-list.js';
import { nodesProblem } from './validators.js';

export interface NodesDialogResult {
  readonly entered: readonly EnteredNode[];
  readonly discovered: readonly DiscoveredNode[];
}

const formatNodes = (nodes: readonly EnteredNode[]): string =>
  nodes.map(({ id, url }) => (id === undefined ? url : `${id}=${url}`)).join(' ');

/**
 * Asks for the addresses of the nodes and probes them. If one does not respond, the user can keep it, remove it or correct it.
 * @param save is called with each answer, so that Ctrl-C loses no answer
 */
async function askForAddresses(
  { dialog, discovery, earlierAnswers }: DialogContext,
  save: (nodes: readonly EnteredNode[]) => void,
): Promise<NodesDialogResult> {
  let initial = earlierAnswers === undefined ? undefined : formatNodes(earlierAnswers.nodes);
  for (;;) {
    const text = await dialog.text({
      message: 'Addresses of the nodes, not of the balancer (separated by spaces; NAME=URL to name one)',
      example: 'http://10.0.0.1:17765 http://10.0.0.2:17765',
      check: nodesProblem,
      ...omitUndefined({ initial }),
    });
    const enteredNodes = parseNodeList(text);
    save(enteredNodes);
    const discoveredNodes = await dialog.during(`Looking at ${plural(enteredNodes.length, 'node')}`, () =>
      discovery.nodes(enteredNodes.map(({ url }) => url)),
    );
    const unreachable = discoveredNodes.filter(({ problem }) => problem !== undefined);
    dialog.say(unreachable.length === 0 ? 'good' : 'bad', discoveredNodes.map(nodeLine).join('\n'));
    if (unreachable.length === 0) return { entered: enteredNodes, discovered: discoveredNodes };
    const choice = await dialog.choose({
      message: `${plural(unreachable.length, 'node')} cannot be reached. What now?`,
      options: [
        { value: 'edit', label: 'Correct the addresses' },
        { value: 'keep', label: 'Keep all of them', hint: 'a check will name the problem' },
        ...(unreachable.length < discoveredNodes.length
          ? [{ value: 'drop' as const, label: `Remove ${unreachable.map(({ url }) => url).join(', ')}` }]
          : []),
      ],
    });
    if (choice === 'keep') return { entered: enteredNodes, discovered: discoveredNodes };
    if (choice === 'drop') {
      const reachable = enteredNodes.filter((_, index) => discoveredNodes[index]?.problem === undefined);
      save(reachable);
      return { entered: reachable, discovered: discoveredNodes.filter(({ problem }) => problem === undefined) };
    }
    initial = formatNodes(enteredNodes);
  }
}

/** Asks for the nodes, and offers to make a node of each address if a name has several. */
export async function askForNodes(context: DialogContext, save: (nodes: readonly EnteredNode[]) => void): Promise<NodesDialogResult> {
  const { entered, discovered } = await askForAddresses(context, save);
  const counts = discovered.map(machineCountOf);
  if (counts.every((count) => count === undefined)) return { entered, discovered };
  const counted: EnteredNode[] = [];
  for (const [index, node] of entered.entries()) {
    const count = counts[index];
    const isDns =
      count !== undefined && (await context.dialog.confirm(`${hostOf(node.url)} has ${count} addresses. Test each as a node?`, true));
    counted.push(isDns ? { ...node, count } : node);
  }
  save(counted);
  return { entered: counted, discovered };
}
