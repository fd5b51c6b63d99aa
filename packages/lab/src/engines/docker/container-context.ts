import type { LabWatchdog } from '../../processes/watchdog.js';
import type { HostLink } from './host-link.js';
import type { ChosenImage } from './images.js';
import type { LabNetwork } from './networks.js';

export interface ContainerContext {
  readonly watchdog: LabWatchdog;
  /** The network that MySQL, Redis, the balancer and the nodes share. There, a node has a URL such as `http://aisbf-1.internal:8080`. */
  readonly front: LabNetwork;
  readonly link: HostLink;
}

export interface ContainerComponent {
  readonly name: string;
  readonly image: ChosenImage;
  /** The private networks of the nodes that use this component. */
  readonly reachedFrom: readonly LabNetwork[];
}
