import { createHmac } from 'node:crypto';
import type { Cluster } from 'aisbf-check/runs';
import { type Channel, postJson } from './channel.js';

type Notify = NonNullable<Cluster['notify']>;

/** Posts each alert as JSON to the user's URL. `x-aisbf-check-signature` is the HMAC-SHA256 of the body, as in GitHub's webhooks. */
export const webhook = ({ url, key }: NonNullable<Notify['webhook']>): Channel => ({
  name: 'webhook',
  send: (alert, context) => {
    const body = JSON.stringify({ version: 1, ...alert });
    const signature =
      key === undefined ? {} : { 'x-aisbf-check-signature': `sha256=${createHmac('sha256', key.reveal()).update(body).digest('hex')}` };
    return postJson(url.reveal(), body, context, signature);
  },
});
