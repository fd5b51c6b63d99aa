import type { BalancerUpstream } from '../../components/net/balancer.js';
import { safeName } from '../../support/safe-name.js';
import { readDockerFolderFile } from './settings.js';

export interface BalancerState {
  readonly upstreams: readonly BalancerUpstream[];
  /** The response header that names the upstream. */
  readonly header?: string;
  readonly dropped: readonly string[];
  readonly buffering: boolean;
  /** Whether an upstream is ejected for 1 hour after a single failure. */
  readonly ejecting: boolean;
  /** Whether a request is retried on the next upstream if one is unreachable. */
  readonly retrying: boolean;
  /** A port that only this version of the configuration listens on. Once it accepts connections, the reload is complete. */
  readonly ownPort: number;
}

export interface BalancerProgram {
  /** The configuration folder inside the container. */
  readonly folder: string;
  readonly file: string;
  readonly command: readonly string[];
  readonly reload: string;
  render(state: BalancerState): string;
}

function fillTemplate(template: string, values: Readonly<Record<string, string>>): string {
  let text = template.replace(/^# Filled in by the lab.*\n/m, '');
  for (const [key, value] of Object.entries(values)) text = text.replaceAll(`@${key}@`, value);
  return text.replaceAll(/^\s*\n(?=\s*\n)/gm, '');
}

const indentLines = (indent: string, items: readonly string[]): string => items.map((item) => indent + item).join('\n');
/** These characters would end the name, or start a variable or a comment, in the balancer's configuration. */
const nameOf = ({ name }: BalancerUpstream): string => (/["'\\$#\p{Cc}]/u.test(name) ? safeName(name) : name);
const addressOf = ({ endpoint }: BalancerUpstream): string => `${endpoint.host}:${endpoint.port}`;

function nginxConfig(state: BalancerState): string {
  const { upstreams, header, dropped } = state;
  const options = state.ejecting ? 'max_fails=1 fail_timeout=1h' : 'max_fails=0';
  // nginx rejects an upstream block without a server, so an empty list becomes one server that is down.
  const servers =
    upstreams.length === 0 ? ['server 127.0.0.1:9 down;'] : upstreams.map((upstream) => `server ${addressOf(upstream)} ${options};`);
  // nginx lists every address that it tried. Each of these lines matches the last address of that list and maps it to the node's name.
  const nameMappings = upstreams.map((upstream) => {
    const escapedAddress = addressOf(upstream).replaceAll('.', '\\.');
    return `"~(^|[ ,])${escapedAddress}$" "${nameOf(upstream)}";`;
  });
  return fillTemplate(readDockerFolderFile('nginx.conf.template'), {
    UPSTREAMS: indentLines('    ', servers),
    NAMES: indentLines('    ', nameMappings),
    HEADER: header === undefined ? '' : `      add_header ${header} $aisbf_node always;`,
    DROPPED: indentLines(
      '      ',
      dropped.map((name) => `proxy_set_header ${name} "";`),
    ),
    // With HTTP/1.1, nginx forwards chunks as they arrive, even with buffering on. So buffering needs HTTP/1.0.
    HTTP: state.buffering ? '1.0' : '1.1',
    BUFFERING: state.buffering ? 'on' : 'off',
    RETRIES: state.retrying ? 'error timeout' : 'off',
    OWN_PORT: String(state.ownPort),
  });
}

/** HAProxy ejects a server for observed errors only if health checks are on, so they run once an hour. */
const HAPROXY_EJECT_OPTIONS = ' check inter 1h observe layer4 error-limit 1 on-error mark-down';

function haproxyConfig(state: BalancerState): string {
  const { upstreams, header, dropped } = state;
  if (state.buffering) throw new Error('Failed to set up HAProxy: it cannot buffer responses. Please use nginx for that.');
  return fillTemplate(readDockerFolderFile('haproxy.cfg.template'), {
    UPSTREAMS: indentLines(
      '  ',
      upstreams.map((upstream) => `server ${nameOf(upstream)} ${addressOf(upstream)}${state.ejecting ? HAPROXY_EJECT_OPTIONS : ''}`),
    ),
    RETRIES: state.retrying ? 'retries 1\n  option redispatch 1' : 'retries 0',
    // http-after-response also covers the 503 that HAProxy itself sends when a server does not respond.
    HEADER: header === undefined ? '' : `  http-after-response set-header ${header} %s`,
    DROPPED: indentLines(
      '  ',
      dropped.map((name) => `http-request del-header ${name}`),
    ),
    OWN_PORT: String(state.ownPort),
  });
}

const CONFIG_FOLDER = '/etc/aisbf-balancer';

export const balancerPrograms: Readonly<Record<'nginx' | 'haproxy', BalancerProgram>> = {
  nginx: {
    folder: CONFIG_FOLDER,
    file: 'nginx.conf',
    command: ['nginx', '-c', `${CONFIG_FOLDER}/nginx.conf`, '-g', 'daemon off;'],
    reload: 'SIGHUP',
    render: nginxConfig,
  },
  haproxy: {
    folder: CONFIG_FOLDER,
    file: 'haproxy.cfg',
    command: ['haproxy', '-W', '-db', '-f', `${CONFIG_FOLDER}/haproxy.cfg`],
    reload: 'SIGUSR2',
    render: haproxyConfig,
  },
};
