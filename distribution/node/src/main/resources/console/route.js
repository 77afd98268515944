/* SPDX-License-Identifier: Apache-2.0 */

import { useLayoutEffect, useState } from "./lib/preact.js";

/** Returns the URL of a screen. Names are passed as query parameters so that they can contain any character. */
export function link(screen, parameters = {}) {
  const query = new URLSearchParams(Object.entries(parameters).filter(([, value]) => value)).toString();
  return query ? `#/${screen}?${query}` : `#/${screen}`;
}

export function route() {
  const [, screen, query] = location.hash.match(/^#\/([^?]*)(.*)/) ?? [];
  return { screen, parameters: Object.fromEntries(new URLSearchParams(query)) };
}

/** Stores the search or page in the URL without adding a browser history entry. */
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
