import type { Exchange } from '../../contracts/exchange.js';
import { hasNoConnection } from '../../contracts/provider-listing.js';
import type { RunView } from '../../judge/run-view.js';
import { memoizePerObject } from '../../model/once.js';
import { sentExchanges } from './exchanges.js';
import { errorTextOf } from './stated-error.js';

interface CutLink {
  readonly node: string;
  readonly provider: string;
  readonly listing: Exchange;
}

/** Returns the links whose model listing got no connection twice, and worked through another node. The run has sent them no chat. */
export const cutLinksOf = memoizePerObject((view: RunView): readonly CutLink[] =>
  sentExchanges(view).flatMap((listing) => {
    const { listsProvider: provider, confirmsCutLink, to } = listing.request;
    return provider !== undefined && confirmsCutLink && to.kind === 'node' && hasNoConnection(listing)
      ? { node: to.id, provider, listing }
      : [];
  }),
);

export function cutLinkFact({ node, provider, listing }: CutLink): string {
  const error = errorTextOf(listing);
  const said = error === '' ? '' : ` ("${error}")`;
  return `${node} got no connection to ${provider} for GET ${listing.request.path}, twice${said}; another node got the listing`;
}
