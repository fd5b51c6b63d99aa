import { omitUndefined } from '../../model/omit-undefined.js';
import type { Asking } from './asking.js';
import type { NodeSight } from './discovery/observations.js';
import { type WrittenNode, writtenNodes } from './node-words.js';
import { count, nodeLine } from './says.js';
import { nodesProblem } from './validators.js';

export interface NodesPart {
  readonly entered: readonly WrittenNode[];
  readonly discovered: readonly NodeSight[];
}

const formatNodes = (nodes: readonly WrittenNode[]): string =>
  nodes.map(({ id, url }) => (id === undefined ? url : `${id}=${url}`)).join(' ');

/**
 * Asks for the addresses of the nodes and probes them. If one does not respond, the user can keep it, remove it or correct it.
 * @param save is called with each answer, so that it survives Ctrl-C
 */
export async function askForNodes(
  { dialog, discovery, earlier }: Asking,
  save: (nodes: readonly WrittenNode[]) => void,
): Promise<NodesPart> {
  let initial = earlier === undefined ? undefined : formatNodes(earlier.nodes);
  for (;;) {
    const text = await dialog.text({
      message: 'Addresses of the nodes, not of the balancer (separated by spaces; NAME=URL to name one)',
      example: 'http://10.0.0.1:17765 http://10.0.0.2:17765',
      check: nodesProblem,
      ...omitUndefined({ initial }),
    });
    const enteredNodes = writtenNodes(text);
    save(enteredNodes);
    const discoveredNodes = await dialog.during(`Looking at ${count(enteredNodes.length, 'node')}`, () =>
      discovery.nodes(enteredNodes.map(({ url }) => url)),
    );
    const unreachable = discoveredNodes.filter(({ problem }) => problem !== undefined);
    dialog.say(unreachable.length === 0 ? 'good' : 'bad', discoveredNodes.map(nodeLine).join('\n'));
    if (unreachable.length === 0) return { entered: enteredNodes, discovered: discoveredNodes };
    const choice = await dialog.choose({
      message: `${count(unreachable.length, 'node')} cannot be reached. What now?`,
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
