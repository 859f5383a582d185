import type { mokv } from '../../api/gen/messages.js';
import { accessService } from '../../api/services.ts';
import type { HostPort } from '../../shared/host-port.ts';
import type { NodeCallOptions } from '../kv-api.ts';
import { callKinds } from '../routing/call-kinds.ts';
import type { NodeCalls } from './node-calls.ts';

/** Reads and changes the access rules of one node: the one at `at`, or else the first that answers. */
export class AccessClient {
  readonly #calls: NodeCalls;

  constructor(calls: NodeCalls) {
    this.#calls = calls;
  }

  whoAmI(options: NodeCallOptions = {}): Promise<mokv.v1.WhoAmIResponse> {
    return this.#calls.unary(accessService.whoAmI, {}, callKinds.query, options);
  }

  /** Says whether a user may do something, and why. */
  explain(
    question: { readonly user: string; readonly action: string; readonly object: string },
    options: NodeCallOptions = {},
  ): Promise<mokv.v1.ExplainResponse> {
    return this.#calls.unary(accessService.explain, question, callKinds.query, options);
  }

  /** Lists the users of the policy who may do something. */
  async whoCan(
    question: { readonly action: string; readonly object: string },
    options: NodeCallOptions = {},
  ): Promise<readonly string[]> {
    const { users } = await this.#calls.unary(
      accessService.whoCan,
      question,
      callKinds.query,
      options,
    );
    return users;
  }

  getPolicy(options: NodeCallOptions = {}): Promise<mokv.v1.GetPolicyResponse> {
    return this.#calls.unary(accessService.getPolicy, {}, callKinds.query, options);
  }

  /**
   * Changes the policy of one node: each has a file of its own. Rejects with CONDITION_FAILED if the policy in force
   * has another digest.
   */
  setPolicy(
    change: {
      readonly policy: string;
      /** Replaces the model file too. Older nodes ignore it, and `modelTaken` is then false. */
      readonly model?: string | undefined;
      readonly validateOnly?: boolean;
      readonly expectedDigest?: string;
    },
    options: NodeCallOptions & { readonly at: HostPort },
  ): Promise<mokv.v1.SetPolicyResponse> {
    const request = { ...change, model: change.model ?? null };
    return this.#calls.unary(accessService.setPolicy, request, callKinds.change, options);
  }
}
