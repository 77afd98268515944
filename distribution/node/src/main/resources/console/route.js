/* SPDX-License-Identifier: Apache-2.0 */

import { useLayoutEffect, useState } from "./lib/preact.js";

/**
 * Returns the URL of a screen, by default in the present tenant. Names are passed as query parameters so that they can
 * contain any character.
 * @param {string} screen
 * @param {Record<string, string | number | undefined>} [parameters]
 */
export function link(screen, parameters = {}) {
  const given = Object.entries({ tenant: route().parameters.tenant, ...parameters }).filter(([, value]) => value);
  return `#/${screen}?${new URLSearchParams(given.map(([name, value]) => [name, `${value}`]))}`;
}

/** @returns {{ screen: string, parameters: Texts }} */
export function route() {
  const [, screen = "", query] = location.hash.match(/^#\/([^?]*)(.*)/) ?? [];
  return { screen, parameters: Object.fromEntries(new URLSearchParams(query)) };
}

/**
 * Returns the present URL with some parameters changed.
 * @param {Record<string, string | number | undefined>} changes
 */
export function refined(changes) {
  const { screen, parameters } = route();
  return link(screen, { ...parameters, ...changes });
}

/**
 * Changes parameters of the URL without adding a browser history entry.
 * @param {Record<string, string | number | undefined>} changes
 */
export function refine(changes) {
  location.replace(refined(changes));
}

/**
 * @template {Event} E
 * @param {string} name
 * @param {(event: E) => unknown} listener
 */
export function useWindowEvent(name, listener) {
  useLayoutEffect(() => {
    addEventListener(name, /** @type {EventListener} */ (listener));
    return () => removeEventListener(name, /** @type {EventListener} */ (listener));
  });
}

/**
 * Returns the route, after adding the user's tenant to a URL that has none.
 * @param {string} ownTenant
 */
export function useRoute(ownTenant) {
  const [, setHash] = useState(location.hash);
  useWindowEvent("hashchange", () => setHash(location.hash));
  if (!route().parameters.tenant) {
    history.replaceState(null, "", link(route().screen || "overview", { ...route().parameters, tenant: ownTenant }));
  }
  return route();
}
