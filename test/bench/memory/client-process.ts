import { fileURLToPath } from 'node:url';
import { ControlledProcess } from '../../interop/controlled-process.ts';
import type { Order, Orders } from '../memory-clients.ts';

const program = fileURLToPath(new URL('../memory-clients.ts', import.meta.url));

class Child extends ControlledProcess<Order> {
  obey(order: Omit<Order, 'id'>): Promise<unknown> {
    return this.ask(order);
  }
}

/** Runs clients in a separate process so that they don't interfere with the benchmark's other clients. */
export class ClientProcess implements AsyncDisposable {
  readonly #child = new Child('a client process', {
    command: process.execPath,
    args: ['--no-warnings', program],
  });

  constructor(home: string) {
    this.#child.spawn([home]);
  }

  ask<Name extends keyof Orders>(name: Name, argument: Parameters<Orders[Name]>[0]) {
    return this.#child.obey({ name, argument }) as Promise<Awaited<ReturnType<Orders[Name]>>>;
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.#child.kill();
  }
}
