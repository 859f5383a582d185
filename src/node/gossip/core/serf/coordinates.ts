import { decode, encode, float64, list, struct } from '../../../../shared/msgpack/codec.ts';
import type { Random } from '../../../../shared/random.ts';
import { malformed } from '../codec/fields.ts';
import type { Coordinate } from '../messages.ts';

/** Serf's constants (serf-wire §6.8). */
const vivaldi = {
  dimensions: 8,
  errorMax: 1.5,
  ce: 0.25,
  cc: 0.25,
  adjustmentWindow: 20,
  latencySamples: 3,
  gravityRho: 150,
  rttMaxSeconds: 10,
  heightMin: 10e-6,
  zeroThreshold: 1e-6,
} as const;

const limits = {
  /** Maximum number of members whose coordinates are cached. */
  coordinatesMax: 8192,
} as const;

interface KnownNode {
  coordinate: Coordinate;
  /** Recent round-trip times in seconds. The median is used. */
  readonly latencies: number[];
}

/**
 * Maintains this node's network coordinate. The distance between two coordinates estimates the round-trip time (Dabek
 * et al., "Vivaldi", with the adjustment and gravity terms from Ledlie et al., "Network Coordinates in the Wild").
 */
export class CoordinateClient {
  readonly #random: Random;
  readonly #known = new Map<string, KnownNode>();
  readonly #adjustments = new Array<number>(vivaldi.adjustmentWindow).fill(0);
  #adjustmentIndex = 0;
  #own = originCoordinate;

  constructor(random: Random) {
    this.#random = random;
  }

  get own(): Coordinate {
    return this.#own;
  }

  of(name: string): Coordinate | undefined {
    return this.#known.get(name)?.coordinate;
  }

  forget(name: string): void {
    this.#known.delete(name);
  }

  /** Updates the local coordinate from a ping that took `rttMs` to the node at coordinate `other`. */
  observe(name: string, other: Coordinate, rttMs: number): void {
    const rtt = rttMs / 1000;
    if (rtt < 0 || rtt > vivaldi.rttMaxSeconds) return;
    const node = this.#upsertNode(name, other);
    if (node === undefined) return;
    this.#attract(other, median(node.latencies, rtt));
    this.#adjust(other, rtt);
    this.#pullToOrigin();
    if (!hasFiniteValues(this.#own)) this.#own = originCoordinate;
  }

  #upsertNode(name: string, coordinate: Coordinate): KnownNode | undefined {
    const known = this.#known.get(name);
    if (known !== undefined) {
      known.coordinate = coordinate;
      return known;
    }
    if (this.#known.size >= limits.coordinatesMax) return undefined;
    const node: KnownNode = { coordinate, latencies: [] };
    this.#known.set(name, node);
    return node;
  }

  #attract(other: Coordinate, rtt: number): void {
    const distance = distanceBetween(this.#own, other);
    const seconds = Math.max(rtt, vivaldi.zeroThreshold);
    const relativeError = Math.abs(distance - seconds) / seconds;
    const totalError = Math.max(this.#own.error + other.error, vivaldi.zeroThreshold);
    const weight = this.#own.error / totalError;
    const gain = vivaldi.ce * weight;
    const error = Math.min(gain * relativeError + this.#own.error * (1 - gain), vivaldi.errorMax);
    const force = vivaldi.cc * weight * (seconds - distance);
    this.#own = applyForce({ ...this.#own, error }, force, { from: other, random: this.#random });
  }

  #adjust(other: Coordinate, rtt: number): void {
    this.#adjustments[this.#adjustmentIndex] = rtt - rawDistanceBetween(this.#own, other);
    this.#adjustmentIndex = (this.#adjustmentIndex + 1) % vivaldi.adjustmentWindow;
    const sum = this.#adjustments.reduce((total, sample) => total + sample, 0);
    this.#own = { ...this.#own, adjustment: sum / (2 * vivaldi.adjustmentWindow) };
  }

  #pullToOrigin(): void {
    const distance = distanceBetween(originCoordinate, this.#own);
    const force = -1 * (distance / vivaldi.gravityRho) ** 2;
    const origin = { from: originCoordinate, random: this.#random };
    this.#own = applyForce(this.#own, force, origin);
  }
}

/** The initial coordinate, before any probe has completed. */
export const originCoordinate: Coordinate = {
  vec: new Array<number>(vivaldi.dimensions).fill(0),
  error: vivaldi.errorMax,
  adjustment: 0,
  height: vivaldi.heightMin,
};

/** The estimated round trip between two nodes in milliseconds. */
export function estimatedRttMs(a: Coordinate, b: Coordinate): number {
  return distanceBetween(a, b) * 1000;
}

/** Returns the distance in seconds, including the adjustment terms that correct for model error. */
export function distanceBetween(a: Coordinate, b: Coordinate): number {
  const raw = rawDistanceBetween(a, b);
  const adjusted = raw + a.adjustment + b.adjustment;
  return adjusted > 0 ? adjusted : raw;
}

/** Pushes a coordinate away from `from`, or toward it if the force is negative. */
export function applyForce(
  coordinate: Coordinate,
  force: number,
  { from, random }: { readonly from: Coordinate; readonly random: Random },
): Coordinate {
  const away = difference(coordinate.vec, from.vec);
  const length = magnitude(away);
  const isApart = length > vivaldi.zeroThreshold;
  const unit = isApart ? away.map((value) => value / length) : randomUnit(random);
  const vec = coordinate.vec.map((value, axis) => value + (unit[axis] ?? 0) * force);
  if (!isApart) return { ...coordinate, vec };
  const lift = ((coordinate.height + from.height) * force) / length;
  return { ...coordinate, vec, height: Math.max(lift + coordinate.height, vivaldi.heightMin) };
}

const version = 1;

const record = struct({
  Adjustment: float64,
  Error: float64,
  Height: float64,
  Vec: list(float64, vivaldi.dimensions),
});

/** Encodes a coordinate as an ack payload (serf-wire §6.8). */
export function encodeCoordinate({ vec, error, adjustment, height }: Coordinate): Buffer {
  const body = encode(record, { Adjustment: adjustment, Error: error, Height: height, Vec: vec });
  return Buffer.concat([Buffer.of(version), body]);
}

/** Throws CORRUPT if the payload is malformed, has the wrong dimensionality or contains non-finite values. */
export function decodeCoordinate(payload: Uint8Array): Coordinate {
  if (payload[0] !== version) throw malformed('unknown coordinate version');
  const { Adjustment, Error: error, Height, Vec } = decode(record, payload.subarray(1));
  const coordinate = { vec: Vec ?? [], error, adjustment: Adjustment, height: Height };
  if (coordinate.vec.length !== vivaldi.dimensions || !hasFiniteValues(coordinate)) {
    throw malformed('coordinate has the wrong dimensionality or non-finite values');
  }
  return coordinate;
}

function median(latencies: number[], rtt: number): number {
  latencies.push(rtt);
  if (latencies.length > vivaldi.latencySamples) latencies.shift();
  const sorted = latencies.toSorted((a, b) => a - b);
  return sorted[Math.floor(sorted.length / 2)] ?? rtt;
}

function rawDistanceBetween(a: Coordinate, b: Coordinate): number {
  return magnitude(difference(a.vec, b.vec)) + a.height + b.height;
}

/** Nodes at the same point are pushed apart in a random direction. */
function randomUnit(random: Random): number[] {
  const direction = Array.from({ length: vivaldi.dimensions }, () => random() - 0.5);
  const length = magnitude(direction);
  if (length > vivaldi.zeroThreshold) return direction.map((value) => value / length);
  return direction.map((_, axis) => (axis === 0 ? 1 : 0));
}

function difference(a: readonly number[], b: readonly number[]): number[] {
  return a.map((value, axis) => value - (b[axis] ?? 0));
}

function magnitude(vector: readonly number[]): number {
  return Math.sqrt(vector.reduce((sum, value) => sum + value * value, 0));
}

function hasFiniteValues({ vec, error, adjustment, height }: Coordinate): boolean {
  return [...vec, error, adjustment, height].every(Number.isFinite);
}
