import {
  defineFault,
  expectedFinding,
  inspectNodeContainer,
  LabNotStarted,
  nodeContainerControls,
  onlyTargetNode,
  suspect,
  symptoms,
  waitUntil,
} from '../../toolkit.js';

const MEMORY_LIMIT_MB = 256;
const TIMEOUT_MS = 30_000;

/** This script is preloaded into the node's process, and leaks 8 MiB every 5 ms once it gets SIGUSR2. */
const LEAK_SCRIPT = `process.on('SIGUSR2',()=>{const kept=[];setInterval(()=>kept.push(Buffer.alloc(2**23,1)),5)})`;

export const nodeOutOfMemory = defineFault({
  id: 'node-out-of-memory',
  title: 'a node outgrew the memory limit of its container and was killed',
  worksOnRealNodes: false,
  requiresLabEngine: 'docker',
  targetKind: 'node',
  nodesToRestart: onlyTargetNode,
  async injectBeforeNodesStart({ lab, target }) {
    const { extras } = nodeContainerControls(lab, target);
    extras.memory = MEMORY_LIMIT_MB;
    extras.env = { NODE_OPTIONS: `--import=data:text/javascript,${encodeURIComponent(LEAK_SCRIPT)}` };
  },
  async injectAfterNodesStart({ lab, target }) {
    await nodeContainerControls(lab, target).container().signal('SIGUSR2');
    await waitUntil(() => !lab.node(target).running(), {
      timeoutMs: TIMEOUT_MS,
      timeoutError: () =>
        new LabNotStarted(`Failed to exhaust the memory of ${target}: it still runs. Please check that Docker enforces memory limits.`),
    });
  },
  async revert({ lab, target }) {
    const { extras } = nodeContainerControls(lab, target);
    delete extras.memory;
    delete extras.env;
  },
  async proveActive({ lab, target }) {
    const { OOMKilled, Status, ExitCode } = await inspectNodeContainer(lab, target);
    return {
      isActive: OOMKilled && Status === 'exited',
      observed: `its container is ${Status} (${ExitCode}), ${OOMKilled ? 'killed' : 'not killed'} for want of memory`,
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
