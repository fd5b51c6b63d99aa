import { Option } from 'commander';

/** `--proxy` of every command that sends probes. Without it, and without `proxy:` in the cluster file, they go directly. */
export const proxyOption = (otherwise = 'or none (default: proxy of the cluster file)'): Option =>
  new Option('--proxy <proxy>', `HTTP proxy of probes: env (HTTP_PROXY, HTTPS_PROXY, NO_PROXY), http://HOST:PORT; ${otherwise}`);
