import type { Fault } from '../../faults/define-fault.js';
import { defineFault } from '../../faults/define-fault.js';
import { expectedFinding, suspect, symptoms } from '../../faults/expect.js';
import type { Expected } from '../../lab.js';
import type { LabSpec } from '../../spec/spec.js';
import { handlesOf } from './handles-of.js';

interface CutOptions {
  readonly store: 'mysql' | 'redis';
  readonly title: string;
}

/** Defines a fault in which MySQL or Redis leaves one node's network. That node's connections hang, while the other nodes still reach it. */
function nodeCutFrom({ store, title }: CutOptions): Fault {
  return defineFault({
    id: `node-cut-from-${store}`,
    title,
    released: true,
    engine: 'docker',
    at: 'node',
    async started({ lab, place: target }) {
      const handles = handlesOf(lab);
      const { network } = handles.node(target).docker;
      await handles[store].container.leave(network);
    },
    async undo({ lab, place: target }) {
      const handles = handlesOf(lab);
      const { network } = handles.node(target).docker;
      await handles[store].container.join(network);
      await handles[store].moved();
      await lab.node(target).restart();
    },
    async prove({ lab, place: target }) {
      const handles = handlesOf(lab);
      const { network } = handles.node(target).docker;
      const isInNetwork = (await handles[store].container.networks()).includes(network.name);
      const responds = await (store === 'mysql' ? lab.mysql.root('SELECT 1') : lab.redis.command('PING')).then(
        () => true,
        () => false,
      );
      return {
        inForce: !isInNetwork && responds,
        seen: `${store} ${responds ? 'responds to clients' : 'does not respond'} and is ${isInNetwork ? '' : 'not '}in the network of ${target}`,
      };
    },
    // The node waits for the store in every request, so from outside it is the node that hangs or fails.
    expect: (spec: LabSpec, target: string): Expected =>
      expectedFinding(symptoms.everyOtherRequestFails, 'node', 'infrastructure', suspect.node(spec, target)),
  });
}

export const nodeCutFromMysql = nodeCutFrom({
  store: 'mysql',
  title: 'one node lost its link to MySQL at run time',
});

export const nodeCutFromRedis = nodeCutFrom({
  store: 'redis',
  title: 'one node lost its link to Redis at run time',
});
