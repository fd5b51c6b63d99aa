import { stringify } from 'yaml';
import { send } from '../../support/send.js';
import { IDLE_SECONDS, type ProxyConfig } from './start-proxy.js';

export const TRAEFIK_EXAMPLE = 'https://doc.traefik.io/traefik/routing/services/';

interface TraefikOptions {
  /** The path prefix that the router matches. */
  readonly prefix?: string;
  /** The router's middlewares, by name. */
  readonly middlewares?: Readonly<Record<string, object>>;
  /** Keys of the service's `loadBalancer`. */
  readonly loadBalancer?: object;
}

export const traefik = ({ prefix = '/', middlewares, loadBalancer }: TraefikOptions = {}): ProxyConfig => ({
  program: 'traefik',
  fileName: 'dynamic.yaml',
  args: ({ listen, file }) => [
    '--global.checknewversion=false',
    '--global.sendanonymoususage=false',
    `--entrypoints.web.address=${listen}`,
    `--providers.file.filename=${file}`,
    '--providers.file.watch=false',
    `--serverstransport.forwardingtimeouts.idleconntimeout=${IDLE_SECONDS}s`,
  ],
  text: ({ upstreams }) =>
    stringify({
      http: {
        routers: { aisbf: { rule: `PathPrefix(\`${prefix}\`)`, service: 'aisbf', middlewares: middlewares && Object.keys(middlewares) } },
        middlewares,
        services: { aisbf: { loadBalancer: { ...loadBalancer, servers: upstreams.map(({ address }) => ({ url: `http://${address}` })) } } },
      },
    }),
  // Traefik listens before it has loaded its routers, and returns 404 until then.
  isReady: async ({ listen }) => (await send(`http://${listen}/api/v1/models`)).status !== 404,
});
