import { setTimeout as sleep } from 'node:timers/promises';
import { defineFault } from '../../faults/define-fault.js';
import { expectedFinding, suspect, symptoms } from '../../faults/expect.js';
import { handlesOf, stateOf } from './handles-of.js';

const LIMIT_MB = 256;
const TIMEOUT_MS = 30_000;

/** This script is preloaded into the node's process, and starts to leak memory on SIGUSR2. */
const LEAK = `process.on('SIGUSR2',()=>{const kept=[];setInterval(()=>kept.push(Buffer.alloc(2**23,1)),5)})`;

/** A node leaks memory beyond its container's limit, and the kernel kills it. */
export const nodeOutOfMemory = defineFault({
  id: 'node-out-of-memory',
  title: 'a node outgrew the memory limit of its container and was killed',
  released: false,
  engine: 'docker',
  at: 'node',
  nodes: (_spec, target) => [target],
  async starting({ lab, place: target }) {
    const { extras } = handlesOf(lab).node(target).docker;
    extras.memory = LIMIT_MB;
    extras.env = { NODE_OPTIONS: `--import=data:text/javascript,${encodeURIComponent(LEAK)}` };
    return undefined;
  },
  async started({ lab, place: target }) {
    await handlesOf(lab).node(target).docker.container().signal('SIGUSR2');
    const deadline = Date.now() + TIMEOUT_MS;
    while (lab.node(target).running() && Date.now() < deadline) await sleep(20);
  },
  async undo({ lab, place: target }) {
    const { extras } = handlesOf(lab).node(target).docker;
    delete extras.memory;
    delete extras.env;
  },
  async prove({ lab, place: target }) {
    const { OOMKilled, Status, ExitCode } = await stateOf(lab, target);
    return {
      inForce: OOMKilled && Status === 'exited',
      seen: `its container is ${Status} (${ExitCode}), ${OOMKilled ? 'killed' : 'not killed'} for want of memory`,
    };
  },
  expect: (spec, target) => expectedFinding(symptoms.everyOtherRequestFails, 'node', 'infrastructure', suspect.node(spec, target)),
});
