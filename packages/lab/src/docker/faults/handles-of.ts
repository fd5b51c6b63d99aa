import type { Lab } from '../../lab.js';
import type { DockerHandles } from '../handles.js';

/** Returns the lab's containers, for faults that need the docker engine. Other labs reject those faults before they start. */
export function handlesOf(lab: Lab): DockerHandles {
  if (lab.internals.docker === undefined)
    throw new Error('Failed to reach the containers of the lab: it has none. Please use --engine docker.');
  return lab.internals.docker;
}

/** Returns the state and the networks that Docker reports for a node's container. */
export async function stateOf(lab: Lab, target: string) {
  const { docker, node } = handlesOf(lab);
  const { State, NetworkSettings } = await docker.getContainer(node(target).docker.container().id).inspect();
  return { ...State, networks: Object.keys(NetworkSettings.Networks) };
}
