export interface NodeAnswer {
  readonly id: string;
  readonly url: string;
  /** The node's name in the balancer's response header, if that is neither its id nor its `host:port`. */
  readonly upstream?: string;
  /** The number of nodes, if the host name has one address for each. */
  readonly count?: number;
}

export interface EnteredNode extends Pick<NodeAnswer, 'url' | 'count'> {
  readonly id?: string;
}

export function parseNodeList(text: string): readonly EnteredNode[] {
  const words = text.split(/[\s,]+/).filter((word) => word !== '');
  return words.map((word) => {
    const [, id, address = word] = /^([\w.-]+)=(.+)$/.exec(word) ?? [];
    const url = address.replace(/\/+$/, '');
    return id === undefined ? { url } : { id, url };
  });
}

export const parseNodesWithIds = (text: string): readonly NodeAnswer[] =>
  parseNodeList(text).map(({ id, url }, index) => ({ id: id ?? `n${index + 1}`, url }));
