import type { LabWatchdog } from '../process/warden.js';
import type { HostLink } from './host-link.js';
import type { ChosenImage } from './images.js';
import type { LabNetwork } from './networks.js';

/** The shared resources that are needed to start any container of a lab. */
export interface ContainerContext {
  /** The watchdog that cleans up after the lab. Its `dir` is the lab's temporary folder. */
  readonly warden: LabWatchdog;
  /** The network that MySQL, Redis, the balancer and the nodes share. There, a node has a URL such as `http://aisbf-1.internal:8080`. */
  readonly front: LabNetwork;
  readonly link: HostLink;
}

/** A component of the lab that runs from one image. */
export interface ContainerComponent {
  /** The component's name in the lab, such as `mysql`. */
  readonly name: string;
  readonly image: ChosenImage;
  /** The private networks of the nodes that use this component. */
  readonly reachedFrom: readonly LabNetwork[];
}
