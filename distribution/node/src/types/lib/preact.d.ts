/* SPDX-License-Identifier: Apache-2.0 */

// The parts of htm's bundle of Preact that the console uses. ConsoleFiles serves it.

export function html(strings: TemplateStringsArray, ...values: unknown[]): Markup;
export function render(view: View, parent: Element): void;
export function createContext<T>(initial: T): { Provider: unknown; initial?: T };
export function useContext<T>(context: { initial?: T }): T;
export function useState<T>(initial: T): [T, (next: T | ((before: T) => T)) => void];
export function useRef<T>(initial: T): { current: T };
export function useRef<T>(): { current: T };
export function useEffect(effect: () => unknown, inputs?: unknown[]): void;
export function useLayoutEffect(effect: () => unknown, inputs?: unknown[]): void;
