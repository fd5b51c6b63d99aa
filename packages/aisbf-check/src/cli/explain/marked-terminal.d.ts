// Declares the types of `marked-terminal`, which ships none. The types on DefinitelyTyped describe an older, incompatible version.
declare module 'marked-terminal' {
  import type { MarkedExtension } from 'marked';

  export interface TerminalOptions {
    readonly width?: number;
    /** Break lines at `width`. */
    readonly reflowText?: boolean;
    readonly showSectionPrefix?: boolean;
    readonly emoji?: boolean;
    readonly tab?: number;
  }

  export function markedTerminal(options?: TerminalOptions): MarkedExtension;
}
