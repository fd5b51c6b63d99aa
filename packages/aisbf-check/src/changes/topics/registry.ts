import type { Topic } from '../topic.js';
import { identityTopics } from './identities.js';
import { inventoryTopics } from './inventory.js';
import { memberTopics, nodeRestartTopic } from './members.js';
import { settingTopics } from './settings.js';
import { latencyTopic } from './speed.js';
import { storeTopics } from './stores.js';

/**
 * Reports list changes in this order and may show only the first few, so likely causes (a node is gone) come before their effects
 * (responses are slower).
 */
export const allTopics: readonly Topic[] = [
  ...memberTopics,
  ...storeTopics,
  ...identityTopics,
  ...inventoryTopics,
  ...settingTopics,
  nodeRestartTopic,
  latencyTopic,
];
