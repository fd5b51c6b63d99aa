import { Option } from 'commander';

/** Builds the `--proxy` option for commands that send probes. Without it or `proxy:` in the cluster file, probes connect directly. */
export const proxyOption = (helpSuffix = 'or none (default: proxy of the cluster file)'): Option =>
  new Option('--proxy <proxy>', `HTTP proxy of probes: env (HTTP_PROXY, HTTPS_PROXY, NO_PROXY), http://HOST:PORT; ${helpSuffix}`);
