/** The rows of the manual's page `balancers`, which has each setting for nginx, HAProxy, Traefik and Caddy. */
export const BALANCER_SETTINGS = [
  'Buffering',
  'Compression',
  'Body size',
  'Temporary files',
  'Timeouts',
  'Idle connections',
  'Retries',
  'Connection limit',
  'Rate limit',
  'Affinity',
  'Health check',
  'Upstream header',
  'Request headers',
  'CORS header',
  'Path',
  'Login',
  'Error pages',
  'Response cache',
] as const;

type BalancerSetting = (typeof BALANCER_SETTINGS)[number];

/** Adds where to look a setting up. The result keeps its literal type, from which the catalogue derives the placeholders. */
export const withSetting = <Setting extends BalancerSetting, Advice extends string>(setting: Setting, advice: Advice) =>
  `${advice} See "${setting}" in \`aisbf-check explain balancers\`.` as const;
