// The package has no types. Those on DefinitelyTyped describe an older version, which returned a renderer instead of an extension.
declare module 'marked-terminal' {
  import type { MarkedExtension } from 'marked';

  export interface TerminalOptions {
    readonly width?: number;
    /** Break lines at `width`. */
    readonly reflowText?: boolean;
    readonly showSectionPrefix?: boolean;
    readonly tab?: number;
  }

  export function markedTerminal(options?: TerminalOptions): MarkedExtension;
}
