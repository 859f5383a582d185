export const nodeVerbs = ['kill', 'stop', 'start', 'restart'] as const;
export type NodeVerb = (typeof nodeVerbs)[number];

/** The first lines in the console. */
type Welcome = readonly string[];

/** The command that has opened the dashboard, if it is not `mokv top`. */
export type DashboardHost =
  | { readonly type: 'serve'; readonly welcome: Welcome }
  | {
      readonly type: 'repl';
      /** Gives the terminal to `work`, and takes it back afterwards. */
      lend(work: () => Promise<void>): Promise<void>;
    }
  | {
      readonly type: 'dev';
      readonly welcome: Welcome;

      /** Acts on the process of a node, or without a name on all nodes. Resolves with a description of the result. */
      control(verb: NodeVerb, name: string | undefined): Promise<string>;
    };

/** The nodes of `dev --top` are never permanently lost, so the fix for a lost quorum is to start them. */
export const devQuorumHint = 'U in a pane, or start here, starts the nodes that are down';
