import { defineFault, expectedFinding, type Lab, nodeContainerControls, nodeUrls, onlyTargetNode, send, suspect } from '../../toolkit.js';

/** The path of libfaketime, which shifts a process's clock, in the nodes' Debian images. The dynamic loader expands $LIB. */
const FAKETIME_LIBRARY = '/usr/$LIB/faketime/libfaketime.so.1';

const DAYS_AHEAD = 2;
const DAY_MS = 86_400_000;

async function readContainerTimeMs(lab: Lab, target: string): Promise<number> {
  const { output } = await nodeContainerControls(lab, target).container().exec(['date', '+%s']);
  const unixSeconds = Number(/\d{9,}/.exec(output)?.[0]);
  return unixSeconds * 1000;
}

/** Only the wall clock is shifted. The node's timers run normally. */
export const nodeClockDiffers = defineFault({
  id: 'node-clock-differs',
  title: "a node's clock is two days ahead",
  worksOnRealNodes: true,
  requiresLabEngine: 'docker',
  targetKind: 'node',
  nodesToRestart: onlyTargetNode,
  async injectBeforeNodesStart({ lab, target }) {
    nodeContainerControls(lab, target).extras.env = {
      LD_PRELOAD: FAKETIME_LIBRARY,
      FAKETIME: `+${DAYS_AHEAD}d`,
      FAKETIME_DONT_FAKE_MONOTONIC: '1',
      DONT_FAKE_MONOTONIC: '1',
    };
  },
  async revert({ lab, target }) {
    delete nodeContainerControls(lab, target).extras.env;
  },
  async proveActive({ lab, target }) {
    const { directUrl } = nodeUrls(lab.node(target));
    const containerTimeMs = await readContainerTimeMs(lab, target);
    const daysAhead = Math.round((containerTimeMs - Date.now()) / DAY_MS);
    const { status } = await send(`${directUrl}/`);
    return {
      isActive: daysAhead === DAYS_AHEAD && status === 200,
      observed: `its container's clock is ${daysAhead} days ahead of this machine's (is libfaketime in the image of the nodes?); it returns ${status}`,
    };
  },
  expectedDiagnosis: (labSpec, target) =>
    expectedFinding({ faultyLayer: 'node', fixCategory: 'infrastructure', suspects: [suspect.node(labSpec, target)] }),
});
