import type { Topic } from '../topic.js';
import { identityTopics } from './identities.js';
import { inventoryTopics } from './inventory.js';
import { memberTopics, processes } from './members.js';
import { settingTopics } from './settings.js';
import { speed } from './speed.js';
import { storeTopics } from './stores.js';

/** All properties of a cluster that are compared between runs. Causes come before their effects, because a finding shows only its first changes. */
export const allTopics: readonly Topic[] = [
  ...memberTopics,
  ...storeTopics,
  ...identityTopics,
  ...inventoryTopics,
  ...settingTopics,
  processes,
  speed,
];
