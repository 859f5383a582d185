export const nodeVerbs = ['kill', 'stop', 'start', 'restart'] as const;
export type NodeVerb = (typeof nodeVerbs)[number];

/** The welcome lines shown at the top of the console. */
type Welcome = readonly string[];

/** The command hosting the dashboard, when it is not `mokv top`. */
export type DashboardHost =
  | { readonly type: 'serve'; readonly welcome: Welcome }
  | {
      readonly type: 'repl';
      /** Hands the terminal over to `work` and restores it afterward. */
      lend(work: () => Promise<void>): Promise<void>;
    }
  | {
      readonly type: 'dev';
      readonly welcome: Welcome;

      /** Controls a node's process, or all nodes if `name` is undefined. Resolves with a description of the result. */
      control(verb: NodeVerb, name: string | undefined): Promise<string>;
    };

/**
 * The hint shown when a `mokv dev --top` cluster loses quorum. Dev nodes can always be restarted, so disaster recovery
 * is never needed.
 */
export const devQuorumHint = 'to start stopped nodes, press U in a pane or type start';
