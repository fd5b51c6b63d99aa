/** A node as it will appear in the cluster file. */
export interface NodeAnswer {
  readonly id: string;
  readonly url: string;
  /** The node's name in the balancer's response header, if that is neither its id nor its `host:port`. */
  readonly upstream?: string;
}

/** A node as the user entered it: `NAME=URL` or `URL`. */
export interface EnteredNode {
  readonly id?: string;
  readonly url: string;
}

/** Parses a list such as `http://a:1, north=http://b:2`, separated by commas or spaces. */
export function parseNodeList(text: string): readonly EnteredNode[] {
  const words = text.split(/[\s,]+/).filter((word) => word !== '');
  return words.map((word) => {
    const [, id, address = word] = /^([\w.-]+)=(.+)$/.exec(word) ?? [];
    const url = address.replace(/\/+$/, '');
    return id === undefined ? { url } : { id, url };
  });
}

/** Parses a list of nodes, and gives each unnamed one the id `n1`, `n2`, ... by its position. */
export const parseNodesWithIds = (text: string): readonly NodeAnswer[] =>
  parseNodeList(text).map(({ id, url }, index) => ({ id: id ?? `n${index + 1}`, url }));
