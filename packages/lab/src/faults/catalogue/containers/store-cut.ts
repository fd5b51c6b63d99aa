import {
  defineFault,
  type Expected,
  expectedFinding,
  type Fault,
  type LabSpec,
  labContainers,
  needs,
  suspect,
  symptoms,
} from '../../toolkit.js';

interface CutOptions {
  readonly store: 'mysql' | 'redis';
  readonly title: string;
}

/** The node's connections to the store hang, while the other nodes still reach it. */
function defineStoreCutFault({ store, title }: CutOptions): Fault {
  return defineFault({
    id: `node-cut-from-${store}`,
    title,
    worksOnRealNodes: true,
    requiresLabEngine: 'docker',
    targetKind: 'node',
    requires: [needs[store]],
    async injectAfterNodesStart({ lab, target }) {
      const containers = labContainers(lab);
      const { network } = containers.node(target).docker;
      await containers[store].container.leave(network);
    },
    async revert({ lab, target }) {
      const containers = labContainers(lab);
      const { network } = containers.node(target).docker;
      await containers[store].container.join(network);
      // Rejoining has changed the store's addresses.
      await containers[store].moved();
      await lab.node(target).restart();
    },
    async proveActive({ lab, target }) {
      const containers = labContainers(lab);
      const { network } = containers.node(target).docker;
      const isInNetwork = (await containers[store].container.networks()).includes(network.name);
      const ping = store === 'mysql' ? lab.mysql.root('SELECT 1') : lab.redis.command('PING');
      const responds = await ping.then(
        () => true,
        () => false,
      );
      return {
        isActive: !isInNetwork && responds,
        observed: `${store} ${responds ? 'responds to clients' : 'does not respond'} and is ${isInNetwork ? '' : 'not '}in the network of ${target}`,
      };
    },
    // The node waits for the store in every request. To clients, the node therefore seems to hang or fail.
    expectedDiagnosis: (labSpec: LabSpec, target: string): Expected =>
      expectedFinding({
        symptom: symptoms.everyOtherRequestFails,
        faultyLayer: 'node',
        fixCategory: 'infrastructure',
        suspects: [suspect.node(labSpec, target)],
      }),
  });
}

export const nodeCutFromMysql = defineStoreCutFault({
  store: 'mysql',
  title: 'one node lost its link to MySQL at run time',
});

export const nodeCutFromRedis = defineStoreCutFault({
  store: 'redis',
  title: 'one node lost its link to Redis at run time',
});
