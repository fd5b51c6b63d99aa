import type { ComparedTopic, ConfigurationSnapshot } from '../../model/configuration-snapshot.js';

export interface TopicRule {
  /** Precedes the name of an item, as in `rotation support`. */
  readonly itemNoun: string;
  /** Precedes the name of a field, as in `column users.role`. */
  readonly fieldNoun?: string;
  /** Precedes the value of a field, as in `weight 5`. */
  readonly valueNoun?: string;
  /**
   * What the cluster file must declare before the topic can be read: a token for the global API (`global`), or a MySQL connection (`mysql`).
   * Topics that need `mysql` are read from the database, and all others from each node.
   */
  readonly needs?: ConfigurationSnapshot['declares'][number];
  /** True if a failure to read the topic makes the gate inconclusive. This applies only if the cluster file declares what the topic `needs`. */
  readonly isRequired?: true;
  /** Set if a healthy cluster may keep the topic from a run. That is no reason for a warning. */
  readonly whyUnread?: string;
  /** True if only some items are read, so that a missing item proves nothing. */
  readonly isPartial?: true;
}

export const TOPIC_RULES: Readonly<Record<ComparedTopic, TopicRule>> = {
  release: { itemNoun: 'release', needs: 'global' },
  providers: { itemNoun: 'provider', needs: 'global', isRequired: true },
  models: { itemNoun: 'the model list of provider', fieldNoun: 'model', isRequired: true },
  rotations: { itemNoun: 'rotation', fieldNoun: 'member', valueNoun: 'weight', needs: 'global', isRequired: true },
  switches: {
    itemNoun: 'a switch on',
    needs: 'global',
    whyUnread: 'that needs HTTPS or readRotations: true, and a global token that may call /mcp',
  },
  autoselects: { itemNoun: 'autoselect', needs: 'global', isRequired: true },
  'disabled-providers': { itemNoun: 'manually disabled provider', needs: 'mysql' },
  schema: { itemNoun: 'table', fieldNoun: 'column', needs: 'mysql', isRequired: true, isPartial: true },
  authentication: { itemNoun: 'authentication', isRequired: true },
  users: { itemNoun: 'user', needs: 'mysql', isPartial: true },
  tiers: { itemNoun: 'tier of user', needs: 'mysql', isPartial: true },
  'user-configuration': { itemNoun: 'user', needs: 'mysql', isPartial: true },
};
