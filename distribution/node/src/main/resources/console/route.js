/* SPDX-License-Identifier: Apache-2.0 */

import { useLayoutEffect, useState } from "./lib/preact.js";

/** The address of a screen. Names are parameters, so that any name can be one. */
export function link(screen, parameters = {}) {
  const query = new URLSearchParams(Object.entries(parameters).filter(([, value]) => value)).toString();
  return query ? `#/${screen}?${query}` : `#/${screen}`;
}

export function route() {
  const [, screen, query] = location.hash.match(/^#\/([^?]*)(.*)/) ?? [];
  return { screen, parameters: Object.fromEntries(new URLSearchParams(query)) };
}

/** Keeps a search or a page in the address, without a further step in the history. */
export function refine(changes) {
  const { screen, parameters } = route();
  location.replace(link(screen, { ...parameters, ...changes }));
}

export function useWindowEvent(name, listener) {
  useLayoutEffect(() => {
    addEventListener(name, listener);
    return () => removeEventListener(name, listener);
  });
}

export function useRoute() {
  const [, setHash] = useState(location.hash);
  useWindowEvent("hashchange", () => setHash(location.hash));
  return route();
}
