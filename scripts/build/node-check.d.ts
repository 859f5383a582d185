export const oldestNode: string;
export function checkNode(oldest: string, fail: (message: string) => void): void;
export function exitWith(message: string): never;
