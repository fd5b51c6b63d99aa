import { defineFault } from '../../faults/define-fault.js';
import { expectedFinding, suspect } from '../../faults/expect.js';
import { send } from '../../send.js';
import { handlesOf } from './handles-of.js';

/** Debian installs libfaketime here, in both the substitute node image and docker/node/Dockerfile. The dynamic loader expands $LIB. */
const FAKETIME_LIBRARY = '/usr/$LIB/faketime/libfaketime.so.1';

const DAYS_AHEAD = 2;
const DAY_MS = 86_400_000;

/** Returns the time in a node's container in milliseconds, as its `date` command reports it. */
async function clockOf(lab: Parameters<typeof handlesOf>[0], target: string): Promise<number> {
  const { output } = await handlesOf(lab).node(target).docker.container().exec(['date', '+%s']);
  return Number(/\d{9,}/.exec(output)?.[0]) * 1000;
}

/** The wall clock of a node's machine is 2 days ahead. Its timers run normally. */
export const nodeClockDiffers = defineFault({
  id: 'node-clock-differs',
  title: "a node's clock is two days ahead",
  released: true,
  engine: 'docker',
  at: 'node',
  nodes: (_spec, target) => [target],
  async starting({ lab, place: target }) {
    handlesOf(lab).node(target).docker.extras.env = {
      LD_PRELOAD: FAKETIME_LIBRARY,
      FAKETIME: `+${DAYS_AHEAD}d`,
      FAKETIME_DONT_FAKE_MONOTONIC: '1',
      DONT_FAKE_MONOTONIC: '1',
    };
    return undefined;
  },
  async undo({ lab, place: target }) {
    delete handlesOf(lab).node(target).docker.extras.env;
  },
  async prove({ lab, place: target }) {
    const { own: endpoint } = lab.node(target);
    const ahead = Math.round(((await clockOf(lab, target)) - Date.now()) / DAY_MS);
    const { status } = await send(`http://${endpoint.host}:${endpoint.port}/`);
    return {
      inForce: ahead === DAYS_AHEAD && status === 200,
      seen: `its container's clock is ${ahead} days ahead of this machine's (is libfaketime in the image of the nodes?); it returns ${status}`,
    };
  },
  expect: (spec, target) => expectedFinding(null, 'node', 'infrastructure', suspect.node(spec, target)),
});
