import { ofChoices } from './choices.js';
import { ofNetwork } from './network.js';
import { ofNodes } from './nodes.js';
import { ofRecords } from './recorded.js';
import { ofRoutes } from './routes.js';
import type { Scenario } from './scenario.js';
import { ofStores } from './stores.js';
import { ofUsers } from './users.js';

/** The diagnosis tests whose faults are simulated by editing a stored run. */
export const ofEdits: readonly Scenario[] = [...ofNodes, ...ofNetwork, ...ofStores, ...ofUsers, ...ofRoutes, ...ofChoices];

/** All diagnosis tests. Each is a run with one root cause and the finding that is expected for it. */
export const scenarios: readonly Scenario[] = [...ofRecords, ...ofEdits];
