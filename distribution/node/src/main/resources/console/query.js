/* SPDX-License-Identifier: Apache-2.0 */

import { call } from "./api.js";
import { useLayoutEffect, useState } from "./lib/preact.js";
import { useWindowEvent } from "./route.js";

const POLL_MILLIS = 2000;

/** Reloads all queries on the current screen. */
export function refresh() {
  dispatchEvent(new Event("refresh"));
}

/**
 * Returns the latest response to an action as { data, error }. A live query polls while the page is visible. A list may
 * be partial, which its member `unavailableShards` tells.
 */
export function useQuery(action, parameters = {}, { live = true, enabled = true } = {}) {
  const question = JSON.stringify([action, parameters, enabled]);
  const [state, setState] = useState({});
  const [round, setRound] = useState(0);
  useWindowEvent("refresh", () => setRound(round + 1));
  useLayoutEffect(() => {
    let isWanted = true;
    let timer;
    const later = () => {
      timer = setTimeout(() => (document.hidden ? later() : ask()), POLL_MILLIS);
    };
    const ask = async () => {
      const { data, error } = await call(action, { ...parameters, allowPartial: 1 }).then(
        (data) => ({ data }),
        (error) => ({ error }),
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
