import { setTimeout as delay } from 'node:timers/promises';
import type { mokv } from '../../../api/gen/messages.js';
import type { InvitationToken } from '../../../api/invitation-token.ts';
import { redeemMethod } from '../../../api/redeem-method.ts';
import { ClusterPin } from '../../../client/connection/cluster-pin.ts';
import { Connection } from '../../../client/connection/connection.ts';
import { isIncompatible } from '../../../client/connection/connection-failure.ts';
import { createCredentials } from '../../../client/connection/credentials.ts';
import { toCallError, toReadError } from '../../../client/routing/call-errors.ts';
import { isNotLeaderError } from '../../../shared/cluster/leader-errors.ts';
import { type ErrorCode, MokvError } from '../../../shared/errors.ts';
import { formatHostPort, parseEndpoint } from '../../../shared/net/host-port.ts';
import { unixTimeMs } from '../../../shared/time/unix-time.ts';

const limits = {
  /** How long to keep trying, which covers an election or a member's restart. */
  retryMs: 10_000,
  pauseMs: 500,
  callMs: 10_000,
} as const;

const retryableCodes: readonly ErrorCode[] = [
  'UNAVAILABLE',
  'NO_LEADER',
  'NOT_LEADER',
  'DEADLINE_EXCEEDED',
  'RESOURCE_EXHAUSTED',
];

/** Explains an invitation that is outside its validity period, which TLS would reject without giving a reason. */
export function checkValidity({ certificate }: InvitationToken, now: Date): void {
  const [from, to] = [certificate.validFromDate, certificate.validToDate];
  const clock = `this machine's clock reads ${now.toISOString()}`;
  if (now >= to) {
    throw new MokvError('CONFIG', `the invitation expired at ${to.toISOString()}, and ${clock}`, {
      hint: "run 'mokv invite' on a member to get a new one, or correct the clock if it is wrong",
    });
  }
  if (now < from) {
    throw new MokvError(
      'CONFIG',
      `the invitation is not valid before ${from.toISOString()}, but ${clock}`,
      {
        hint: 'synchronize the clocks, then retry',
      },
    );
  }
}

export interface Redeemed {
  readonly response: mokv.v1.RedeemInvitationResponse;
  /** The host at which the leader responded, which may not be the one that it advertises. */
  readonly leaderHost: string;
}

/** Redeems an invitation at the leader. The client library's routing is of no use here, because it needs a user. */
export class Redeemer {
  /** Whether a request was lost in flight, so that the cluster may have bound the invitation to this attempt. */
  mayBeRedeemed = false;
  readonly #token: InvitationToken;
  readonly #signal: AbortSignal;

  constructor(token: InvitationToken, signal: AbortSignal) {
    this.#token = token;
    this.#signal = signal;
  }

  /** Rejects with CONFIG if the cluster refuses, and with UNAVAILABLE if no leader responds. */
  async redeem(request: mokv.v1.IRedeemInvitationRequest): Promise<Redeemed> {
    const deadlineMs = performance.now() + limits.retryMs;
    const addresses = new Set(this.#token.addresses.map(formatHostPort));
    for (;;) {
      const failures: MokvError[] = [];
      // Iterating over a Set also visits the leader addresses that are added during the loop.
      for (const address of addresses) {
        const result = await this.#call(address, request);
        if (!(result instanceof MokvError))
          return { response: result, leaderHost: parseEndpoint(address).host };
        failures.push(result);
        addresses.add(result.metadata.leader_addr || address);
      }
      if (failures.every(isPermanent) || performance.now() > deadlineMs) throw summarize(failures);
      await delay(limits.pauseMs);
    }
  }

  /** Resolves with the error if another member may do better. */
  async #call(
    address: string,
    request: mokv.v1.IRedeemInvitationRequest,
  ): Promise<mokv.v1.RedeemInvitationResponse | MokvError> {
    const connection = connect(this.#token, address);
    const call = { perfDeadline: performance.now() + limits.callMs, signal: this.#signal };
    let isSent = false;
    try {
      await connection.ready(call);
      isSent = true;
      return await connection.unary(redeemMethod, { ...request, timeMs: unixTimeMs() }, call);
    } catch (error) {
      const failure = toCallError(error, toReadError);
      const { code } = failure;
      const isRefused = code !== 'CANCELLED' && !retryableCodes.includes(code);
      this.mayBeRedeemed ||= isSent && !isRefused && !isNotLeaderError(failure);
      if (code === 'CANCELLED') throw failure;
      if (isSent && isRefused) throw asConfigError(failure);
      connection.redial();
      return failure;
    } finally {
      connection.close();
    }
  }
}

/** The CONFIG exit code tells a supervisor that restarting the node will not help. */
function asConfigError(cause: MokvError): MokvError {
  return new MokvError('CONFIG', cause.message, { hint: cause.hint, cause });
}

/** Pins no cluster ID, because only the cluster that created the invitation has its serial number on record. */
function connect({ ca, certificate, key }: InvitationToken, address: string): Connection {
  const pems = {
    ca: Buffer.from(ca.toString()),
    cert: Buffer.from(certificate.toString()),
    key: Buffer.from(key.export({ type: 'pkcs8', format: 'pem' })),
  };
  const name = 'the invitation';
  const credentials = createCredentials(pems, { cacert: name, cert: name, key: name });
  return new Connection(parseEndpoint(address), credentials, new ClusterPin());
}

/** Whether the TLS handshake failed in a way that waiting cannot fix. */
function isPermanent(failure: MokvError): boolean {
  return isIncompatible(failure) || failure.code === 'UNAUTHENTICATED';
}

function summarize(failures: readonly MokvError[]): MokvError {
  const message = `cannot join the cluster: ${[...new Set(failures.map((one) => one.message))].join('; ')}`;
  if (failures.every(isPermanent)) {
    return new MokvError('CONFIG', message, {
      hint: `the invitation may have expired, predate a CA rotation or belong to another cluster; check this machine's clock (${new Date().toISOString()}), and run 'mokv invite' again`,
    });
  }
  return new MokvError('UNAVAILABLE', message, {
    hint: failures.some(({ code }) => code === 'NO_LEADER')
      ? "check 'mokv status' on a member, then retry with the same invitation"
      : "check that the members are running and that no firewall blocks these TCP ports, then retry with the same invitation; if an address is wrong, correct that member's advertise-addr or the --address flag, and invite again",
  });
}
