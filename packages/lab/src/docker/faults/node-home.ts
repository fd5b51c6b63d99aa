import path from 'node:path';
import type { Fault } from '../../faults/define-fault.js';
import { defineFault } from '../../faults/define-fault.js';
import { expectedFinding, suspect, symptoms } from '../../faults/expect.js';
import { listens } from '../../faults/observe/tcp.js';
import type { LabNode } from '../../lab-parts.js';
import type { NodeExtras } from '../docker-node.js';
import { handlesOf, stateOf } from './handles-of.js';

interface HomeOptions {
  readonly id: string;
  readonly title: string;
  /** Returns the container settings that cause the fault. */
  extras(node: LabNode): NodeExtras;
  /** Matches the operating system's error message in the node's log. */
  readonly errorPattern: RegExp;
}

/**
 * Defines a fault in which a node is restarted and cannot write to its home directory. A running node would carry on, because its state is
 * in MySQL. A starting node opens its log files first, and exits if it cannot.
 */
function nodeHome({ id, title, extras: containerSettings, errorPattern }: HomeOptions): Fault {
  return defineFault({
    id,
    title,
    released: true,
    engine: 'docker',
    at: 'node',
    async started({ lab, place: target }) {
      const node = lab.node(target);
      Object.assign(handlesOf(lab).node(target).docker.extras, containerSettings(node), { ends: true });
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
      const loggedError = errorPattern.exec(lab.node(target).log())?.[0];
      const open = await listens(lab.node(target).own);
      return {
        inForce: Status === 'exited' && ExitCode !== 0 && loggedError !== undefined && !open,
        seen: `its container is ${Status} (${ExitCode}), its port is ${open ? 'open' : 'closed'}, its log says ${loggedError ?? 'nothing of it'}`,
      };
    },
    expect: (spec, target) => expectedFinding(symptoms.everyOtherRequestFails, 'node', 'infrastructure', suspect.node(spec, target)),
  });
}

export const nodeHomeReadOnly = nodeHome({
  id: 'node-home-read-only',
  title: "a node's HOME became read-only, and it does not come up again",
  extras: () => ({ readOnlyHome: true }),
  errorPattern: /EROFS: read-only file system/,
});

export const nodeDiskFull = nodeHome({
  id: 'node-disk-full',
  title: "the disk under a node's HOME is full, and it does not come up again",
  // This tmpfs has 1 inode, which its root folder uses up.
  extras: ({ home }) => ({ tmpfs: { [path.join(home, '.local', 'var', 'log')]: 'size=4k,nr_inodes=1' } }),
  errorPattern: /ENOSPC: no space left on device/,
});
