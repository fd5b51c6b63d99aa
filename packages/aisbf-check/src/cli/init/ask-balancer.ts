import { omitUndefined } from '../../model/omit-undefined.js';
import { plural } from '../../model/plural.js';
import type { InitAnswers } from './answers.js';
import type { DialogContext } from './dialog-context.js';
import type { BalancerResponse, DiscoveredNode } from './discovery/observations.js';
import { balancerProblem, upstreamLines } from './messages.js';
import { isFullyMatched, matchHeader, proposeUpstream, type UpstreamProposal } from './propose-upstream.js';
import { headerProblem, urlProblem } from './validators.js';

export interface BalancerDialogResult {
  readonly upstream?: UpstreamProposal;
}

type BalancerAnswer = NonNullable<InitAnswers['entry']>;

const NONE_CHOICE = '-';
const OTHER_CHOICE = '?';

async function askForHeader({ dialog }: DialogContext, proposals: readonly UpstreamProposal[]): Promise<string | undefined> {
  const header = await dialog.choose({
    message: 'Response header of the balancer that names the node',
    options: [
      ...proposals.map(({ header, values }) => ({ value: header, label: header, hint: values.toSorted().join(', ') })),
      { value: NONE_CHOICE, label: 'none' },
      { value: OTHER_CHOICE, label: 'another one' },
    ],
  });
  if (header === NONE_CHOICE) return undefined;
  if (header !== OTHER_CHOICE) return header;
  const enteredHeader = await dialog.text({ message: 'Name of that header', example: 'x-upstream', check: headerProblem });
  return enteredHeader.toLowerCase();
}

async function askForUnmatchedValues(
  { dialog }: DialogContext,
  proposal: UpstreamProposal,
  nodes: readonly DiscoveredNode[],
): Promise<UpstreamProposal> {
  const nodeOf = new Map(proposal.nodeOf);
  for (const value of proposal.values) {
    const unmatchedNodes = nodes.filter(({ url }) => ![...nodeOf.values()].includes(url));
    if (nodeOf.has(value) || unmatchedNodes.length === 0) continue;
    const url = await dialog.choose({
      message: `${proposal.header}: ${value} is which node?`,
      options: [
        ...unmatchedNodes.map((node) => ({ value: node.url, label: node.url })),
        { value: NONE_CHOICE, label: 'none of them, or unknown' },
      ],
    });
    if (url !== NONE_CHOICE) nodeOf.set(value, url);
  }
  return { ...proposal, nodeOf };
}

function reportReachedNodes(
  { dialog }: DialogContext,
  proposal: UpstreamProposal,
  nodes: readonly DiscoveredNode[],
  responses: readonly BalancerResponse[],
): void {
  dialog.say(isFullyMatched(proposal) ? 'good' : 'info', upstreamLines(proposal));
  const unreachedNodes = nodes.filter(({ url }) => ![...proposal.nodeOf.values()].includes(url));
  if (isFullyMatched(proposal) && unreachedNodes.length > 0)
    dialog.say('bad', `None of ${plural(responses.length, 'response')} came from ${unreachedNodes.map(({ url }) => url).join(', ')}.`);
}

/**
 * Asks for the address of the load balancer, and for the response header in which it names the node.
 * @param save is called with each answer, so that Ctrl-C loses no answer
 */
export async function askForBalancer(
  context: DialogContext,
  nodes: readonly DiscoveredNode[],
  save: (balancer: BalancerAnswer) => void,
): Promise<BalancerDialogResult> {
  const { dialog, discovery, earlierAnswers } = context;
  const check = (text: string): string | undefined => {
    if (text.trim() === '') return undefined;
    const isNodeAddress = nodes.some(({ url }) => URL.canParse(text) && new URL(text).href === new URL(url).href);
    return isNodeAddress ? 'this is the address of a node. Leave it empty if there is no balancer.' : urlProblem(text);
  };
  let initial = earlierAnswers?.entry?.url;
  for (;;) {
    const message = 'Address of the load balancer (empty for none)';
    const enteredUrl = await dialog.text({ message, example: 'https://ai.example', check, ...omitUndefined({ initial }) });
    const url = enteredUrl.replace(/\/+$/, '');
    if (url === '') return {};
    save({ url });
    const nodeUrls = nodes.map((node) => node.url);
    const responses = await dialog.during('Sending requests through the balancer', () => discovery.balancer(url, nodeUrls));
    const problem = balancerProblem(responses);
    if (problem !== undefined) dialog.say('bad', `${url}: ${problem}`);
    if (responses.every((response) => response.problem !== undefined)) {
      const keepsAddress = await dialog.confirm('The balancer does not respond. Keep its address anyway?', false);
      // The address is already saved, and no header can be found without a response.
      if (keepsAddress) return {};
      initial = url;
      continue;
    }
    const header = await askForHeader(context, proposeUpstream(nodes, responses));
    if (header === undefined) return {};
    save({ url, upstreamHeader: header });
    const chosen = matchHeader(header, nodes, responses);
    if (chosen.values.length === 0) dialog.say('bad', `No response of the balancer has the header ${header}.`);
    else reportReachedNodes(context, chosen, nodes, responses);
    return { upstream: await askForUnmatchedValues(context, chosen, nodes) };
  }
}
