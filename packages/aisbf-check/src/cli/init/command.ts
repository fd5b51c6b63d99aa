import { Command } from 'commander';
import { proxyOption } from '../options/proxy-option.js';
import type { Io } from '../process/io.js';
import type { InitOptions } from './run.js';

export function initCommand(io: Io): Command {
  return new Command('init')
    .description('write a commented cluster file, interactively or from the nodes given with --from')
    .argument('[file]', 'file to write; before --from', 'aisbf-check.yaml')
    .option('--from <urls...>', 'no dialog: probe these nodes (NAME=URL to name one)')
    .option('--entry <url>', 'with --from, the load balancer')
    .option('--name <name>', 'with --from, what the cluster is called (default: aisbf)')
    .option('--token-env <name>', 'with --from, the variable with a global token (default: AISBF_CHECK_TOKEN, if set)')
    .option('--user <name>', 'with --from, a user, exactly as in the database')
    .option('--user-token-env <name>', 'with --from, the variable with a token of that user (default: AISBF_CHECK_USER_TOKEN, if set)')
    .option('--dedicated-user', 'with --from, that user is a dedicated test user, which no app uses')
    .option(
      '--list-user-routes',
      "with --from: read that user's routes, which freezes the user's configuration on one node until it restarts",
    )
    .option('--mysql-url-env <name>', 'with --from, the variable with the MySQL URL (default: AISBF_CHECK_MYSQL_URL, if set)')
    .option('--redis-url-env <name>', 'with --from, the variable with the Redis URL (default: AISBF_CHECK_REDIS_URL, if set)')
    .option('--cache-prefix <prefix>', "with --from: prefix of the nodes' keys in Redis, if existing keys do not show it")
    .option('--response-prefix <prefix>', 'with --from, the prefix of the response cache, if existing keys do not show it')
    .option('--routes <models>', 'with --from, the models that apps call, separated by commas (default: what the nodes list)')
    .option('--ca <files...>', "certificates to trust for https addresses: an authority's, or each node's self-signed one")
    .option('--from-env', 'no dialog: read AISBF_CHECK_NODES and the other variables (aisbf-check explain init)')
    .option('--suite', 'also write vitest.config.ts, which runs the specs as Vitest tests')
    .addOption(proxyOption('written into the file too (default: none)'))
    .option('--force', 'overwrite an existing file')
    .action(async (file: string, options: InitOptions) => {
      const { runInit } = await import('./run.js');
      await runInit(file, options, io);
    });
}
