import path from 'node:path';
import type { Fault } from '../../faults/define-fault.js';
import { defineFault } from '../../faults/define-fault.js';
import { expected, suspect, symptoms } from '../../faults/expect.js';
import { listens } from '../../faults/observe/tcp.js';
import type { LabNode } from '../../lab-parts.js';
import type { NodeExtras } from '../docker-node.js';
import { handlesOf, stateOf } from './handles-of.js';

interface HomeOptions {
  readonly id: string;
  readonly title: string;
  /** What its container is started with. */
  extras(node: LabNode): NodeExtras;
  /** The system's own words for it, in the node's log. */
  readonly words: RegExp;
}

/**
 * A node was restarted and cannot write below its HOME. What runs goes on, since it keeps what it must in MySQL; what starts opens its log
 * files before anything else, and ends where it cannot.
 */
function nodeHome({ id, title, extras: wanted, words }: HomeOptions): Fault {
  return defineFault({
    id,
    title,
    released: true,
    engine: 'docker',
    at: 'node',
    async started({ lab, place: target }) {
      const node = lab.node(target);
      Object.assign(handlesOf(lab).node(target).docker.extras, wanted(node), { ends: true });
      await node.restart();
    },
    async undo({ lab, place: target }) {
      const { extras } = handlesOf(lab).node(target).docker;
      delete extras.readOnlyHome;
      delete extras.tmpfs;
      delete extras.ends;
      await lab.node(target).restart();
    },
    async prove({ lab, place: target }) {
      const { Status, ExitCode } = await stateOf(lab, target);
      const said = words.exec(lab.node(target).log())?.[0];
      const open = await listens(lab.node(target).own);
      return {
        inForce: Status === 'exited' && ExitCode !== 0 && said !== undefined && !open,
        seen: `its container is ${Status} (${ExitCode}), its port is ${open ? 'open' : 'closed'}, its log says ${said ?? 'nothing of it'}`,
      };
    },
    expect: (spec, target) => expected(symptoms.everyOtherRequestFails, 'node', 'infrastructure', suspect.node(spec, target)),
  });
}

export const nodeHomeReadOnly = nodeHome({
  id: 'node-home-read-only',
  title: "a node's HOME became read-only, and it does not come up again",
  extras: () => ({ readOnlyHome: true }),
  words: /EROFS: read-only file system/,
});

export const nodeDiskFull = nodeHome({
  id: 'node-disk-full',
  title: "the disk under a node's HOME is full, and it does not come up again",
  // A file system of its own that holds its root folder and nothing more.
  extras: ({ home }) => ({ tmpfs: { [path.join(home, '.local', 'var', 'log')]: 'size=4k,nr_inodes=1' } }),
  words: /ENOSPC: no space left on device/,
});
