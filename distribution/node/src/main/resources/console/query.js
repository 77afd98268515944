/* SPDX-License-Identifier: Apache-2.0 */

import { callerOfTenant, errorOf } from "./api.js";
import { useLayoutEffect, useState } from "./lib/preact.js";
import { route, useWindowEvent } from "./route.js";

const POLL_MILLIS = 2000;

/** Reloads all queries on the current screen. */
export function refresh() {
  dispatchEvent(new Event("refresh"));
}

/** Returns a number that changes with each refresh. */
export function useRefreshes() {
  const [round, setRound] = useState(0);
  useWindowEvent("refresh", () => setRound(round + 1));
  return round;
}

/**
 * Returns the latest result of `load`, which starts again when `key` changes. A live query polls while the page is
 * visible. A list may be partial, which its member `unavailableShards` tells.
 * @template T
 * @param {unknown} key
 * @param {(call: Caller) => Promise<T>} load
 * @returns {Query<T>}
 */
export function usePolled(key, load, { live = true, enabled = true, millis = POLL_MILLIS } = {}) {
  const question = JSON.stringify([route().parameters.tenant, key, enabled]);
  const [state, setState] = useState(/** @type {Query<T> & { question?: string }} */ ({}));
  const round = useRefreshes();
  useLayoutEffect(() => {
    const call = callerOfTenant();
    let isWanted = true;
    let timer = 0;
    const later = () => {
      timer = setTimeout(() => (document.hidden ? later() : ask()), millis);
    };
    const ask = async () => {
      /** @type {Query<T>} */
      const { data, error } = await load((action, parameters) => call(action, { ...parameters, allowPartial: 1 })).then(
        (data) => ({ data }),
        (thrown) => ({ error: errorOf(thrown) }),
      );
      if (!isWanted) {
        return;
      }
      setState((before) => ({
        question,
        error,
        data: error?.isPassing && before.question === question ? before.data : data,
      }));
      if (live || error?.isPassing) {
        later();
      }
    };
    if (enabled) {
      ask();
    }
    return () => {
      isWanted = false;
      clearTimeout(timer);
    };
  }, [question, round]);
  return enabled ? state : {};
}

/**
 * Returns the latest response to an action.
 * @template {keyof Responses} A
 * @param {A} action
 * @param {Arguments} [parameters]
 * @param {{ live?: boolean, enabled?: boolean }} [options]
 * @returns {Query<Responses[A]>}
 */
export function useQuery(action, parameters = {}, options = {}) {
  return usePolled([action, parameters], (call) => call(action, parameters), options);
}
