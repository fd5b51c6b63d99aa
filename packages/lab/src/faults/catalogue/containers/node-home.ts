import path from 'node:path';
import {
  acceptsConnections,
  assertDirectLink,
  defineFault,
  directEndpoint,
  expectedFinding,
  type Fault,
  inspectNodeContainer,
  type LabNode,
  type NodeExtras,
  nodeContainerControls,
  suspect,
  symptoms,
} from '../../toolkit.js';

interface UnwritableHomeFault {
  readonly id: string;
  readonly title: string;
  containerSettings(node: LabNode): NodeExtras;
  readonly errorPattern: RegExp;
}

/** A running node would carry on, because its state is in MySQL. A starting node opens its log files first, and exits if it cannot. */
function defineUnwritableHomeFault({ id, title, containerSettings, errorPattern }: UnwritableHomeFault): Fault {
  return defineFault({
    id,
    title,
    worksOnRealNodes: true,
    requiresLabEngine: 'docker',
    targetKind: 'node',
    async injectAfterNodesStart({ lab, target }) {
      assertDirectLink(lab, id, 'a mounted home folder');
      const node = lab.node(target);
      Object.assign(nodeContainerControls(lab, target).extras, containerSettings(node), { ends: true });
      await node.restart();
    },
    async revert({ lab, target }) {
      const { extras } = nodeContainerControls(lab, target);
      delete extras.readOnlyHome;
      delete extras.tmpfs;
      delete extras.ends;
      await lab.node(target).restart();
    },
    async proveActive({ lab, target }) {
      const { Status, ExitCode } = await inspectNodeContainer(lab, target);
      const loggedError = errorPattern.exec(lab.node(target).log())?.[0];
      const isOpen = await acceptsConnections(directEndpoint(lab.node(target)));
      return {
        isActive: Status === 'exited' && ExitCode !== 0 && loggedError !== undefined && !isOpen,
        observed: `its container is ${Status} (${ExitCode}), its port is ${isOpen ? 'open' : 'closed'}, its log says ${loggedError ?? 'nothing of it'}`,
      };
    },
    expectedDiagnosis: (labSpec, target) =>
      expectedFinding({
        symptom: symptoms.everyOtherRequestFails,
        faultyLayer: 'node',
        fixCategory: 'infrastructure',
        suspects: [suspect.node(labSpec, target)],
      }),
  });
}

export const nodeHomeReadOnly = defineUnwritableHomeFault({
  id: 'node-home-read-only',
  title: "a node's HOME became read-only, and it does not come up again",
  containerSettings: () => ({ readOnlyHome: true }),
  errorPattern: /EROFS: read-only file system/,
});

export const nodeDiskFull = defineUnwritableHomeFault({
  id: 'node-disk-full',
  title: "the disk under a node's HOME is full, and it does not come up again",
  // The log folder becomes a tmpfs with 1 inode. The folder itself uses that inode, so no log file can be created.
  containerSettings: ({ home }) => ({ tmpfs: { [path.join(home, '.local', 'var', 'log')]: 'size=4k,nr_inodes=1' } }),
  errorPattern: /ENOSPC: no space left on device/,
});
