import type { Fault } from '../../faults/define-fault.js';
import { defineFault } from '../../faults/define-fault.js';
import { expected, suspect, symptoms } from '../../faults/expect.js';
import type { Expected } from '../../lab.js';
import type { LabSpec } from '../../spec/spec.js';
import { handlesOf } from './handles-of.js';

interface CutOptions {
  readonly store: 'mysql' | 'redis';
  readonly title: string;
}

/** One node can no longer reach a store that the others reach: the store left that node's network. What is open falls silent. */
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
      const there = (await handles[store].container.networks()).includes(network.name);
      const responses = await (store === 'mysql' ? lab.mysql.root('SELECT 1') : lab.redis.command('PING')).then(
        () => true,
        () => false,
      );
      return {
        inForce: !there && responses,
        seen: `${store} ${responses ? 'responds to clients' : 'does not respond'} and is ${there ? '' : 'not '}in the network of ${target}`,
      };
    },
    // It waits for the store in every request: seen from outside the node hangs, or fails, where the others answer.
    expect: (spec: LabSpec, target: string): Expected =>
      expected(symptoms.everyOtherRequestFails, 'node', 'infrastructure', suspect.node(spec, target)),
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
