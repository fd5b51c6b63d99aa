import { Command } from 'commander';
import { proxyOption } from '../options/proxy-option.js';
import type { Io } from '../process/io.js';
import type { VerifyOptions } from './target-node.js';

export function contractCommand(io: Io): Command {
  const verify = new Command('verify')
    .description('send one node requests that call no provider and write nothing, and name the release of AISBF it behaves like')
    .requiredOption('--url <url>', "the node's own address, not a balancer's: verify several nodes one by one")
    .requiredOption('--token <token>', `a global token from the node's aisbf.json; '\${NAME}' (in quotes) reads it from the environment`)
    .option('--user-token <token>', "a user's token, in the same form as --token; needs --username")
    .option('--username <name>', 'the user that --user-token belongs to')
    .option('--ca <file>', "authority that signed the node's certificate (PEM; default: those that Node trusts)")
    .addOption(proxyOption('or none (default: none)'))
    .option('--json', 'print one JSON document on stdout instead of the report')
    .action(async (options: VerifyOptions) => {
      const { verifyContract } = await import('./run.js');
      await verifyContract(options, io);
    });
  return new Command('contract').description('compare a node with the behaviour of AISBF releases').addCommand(verify);
}
