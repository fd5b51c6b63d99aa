import { ofChoices } from './choices.js';
import { ofNetwork } from './network.js';
import { ofNodes } from './nodes.js';
import { ofRecords } from './recorded.js';
import { ofRoutes } from './routes.js';
import type { Scenario } from './scenario.js';
import { ofStores } from './stores.js';
import { ofUsers } from './users.js';

export const ofEdits: readonly Scenario[] = [...ofNodes, ...ofNetwork, ...ofStores, ...ofUsers, ...ofRoutes, ...ofChoices];

export const scenarios: readonly Scenario[] = [...ofRecords, ...ofEdits];
