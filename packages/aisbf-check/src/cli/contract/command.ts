import { Command } from 'commander';
import { proxyOption } from '../options/proxy-option.js';
import type { Io } from '../process/io.js';
import type { VerifyOptions } from './target-node.js';

/** `contract verify`: which release a node behaves like, and where it departs. */
export function contractCommand(io: Io): Command {
  const verify = new Command('verify')
    .description('send one node requests that call no provider and write nothing, and name the release of AISBF it behaves like')
    .requiredOption('--url <url>', "the node's own address, not a balancer's: verify several nodes one by one")
    .requiredOption(
      '--token <token>',
      `a global token, of those that its aisbf.json lists; '\${NAME}' (in quotes) takes it from the environment`,
    )
    .option('--user-token <token>', "a user's token, together with --username; the same way")
    .option('--username <name>', 'whose token that is')
    .option('--ca <file>', 'authority that signed its certificate (PEM); else those that Node trusts')
    .addOption(proxyOption('or none (default: none)'))
    .option('--json', 'print one JSON document on stdout instead of the report')
    .action(async (options: VerifyOptions) => {
      const { verifyContract } = await import('./run.js');
      await verifyContract(options, io);
    });
  return new Command('contract').description('compare a node with the behaviour of AISBF releases').addCommand(verify);
}
