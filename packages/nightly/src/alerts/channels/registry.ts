import type { Cluster } from 'aisbf-check/runs';
import type { Channel } from './channel.js';
import { slack, teams } from './chat.js';
import { email } from './email.js';
import { github } from './github.js';
import { pagerduty } from './pagerduty.js';
import { webhook } from './webhook.js';

export function configuredChannels(notify: NonNullable<Cluster['notify']>): readonly Channel[] {
  return [
    ...(notify.slack === undefined ? [] : [slack(notify.slack)]),
    ...(notify.teams === undefined ? [] : [teams(notify.teams)]),
    ...(notify.webhook === undefined ? [] : [webhook(notify.webhook)]),
    ...(notify.pagerduty === undefined ? [] : [pagerduty(notify.pagerduty)]),
    ...(notify.email === undefined ? [] : [email(notify.email)]),
    ...(notify.github === undefined ? [] : [github(notify.github)]),
  ];
}
