/* SPDX-License-Identifier: Apache-2.0 */

// The parts of Preact that the console uses. ConsoleFiles serves it.

interface Window {
  preact: {
    h: unknown;
    render(view: View, parent: Element): void;
    createContext<T>(initial: T): { Provider: unknown; initial?: T };
  };
  preactHooks: {
    useContext<T>(context: { initial?: T }): T;
    useState<T>(initial: T): [T, (next: T | ((before: T) => T)) => void];
    useRef<T>(initial: T): { current: T };
    useRef<T>(): { current: T };
    useEffect(effect: () => unknown, inputs?: unknown[]): void;
    useLayoutEffect(effect: () => unknown, inputs?: unknown[]): void;
  };
}
