import type { NodeContainer } from '../../engines/docker/docker-node.js';
import type { DockerHandles } from '../../engines/docker/handles.js';
import type { Lab } from '../../model/lab.js';
import { LabUsageError } from '../../support/errors.js';

export function labContainers(lab: Lab): DockerHandles {
  if (lab.internals.docker === undefined)
    throw new Error('Failed to reach the containers of the lab: it has none. Please use --engine docker.');
  return lab.internals.docker;
}

/** @throws LabUsageError if the lab has only mapped ports and copied files */
export function assertDirectLink(lab: Lab, faultId: string, need: string): void {
  if (labContainers(lab).link.isDirect) return;
  throw new LabUsageError(
    `Failed to inject ${faultId}: it needs ${need}, and this lab has only mapped ports and copied files. Please use a Docker engine that runs as root on this Linux machine.`,
  );
}

export const nodeContainerControls = (lab: Lab, nodeId: string): NodeContainer => labContainers(lab).node(nodeId).docker;

export async function inspectNodeContainer(lab: Lab, nodeId: string) {
  const { docker } = labContainers(lab);
  const containerId = nodeContainerControls(lab, nodeId).container().id;
  const { State, NetworkSettings } = await docker.getContainer(containerId).inspect();
  return { ...State, networks: Object.keys(NetworkSettings.Networks) };
}
